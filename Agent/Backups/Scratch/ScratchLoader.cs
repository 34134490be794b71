using SwarmOrleans.Agent.Abstractions;
using SwarmOrleans.Agent.Volumes;
using SwarmOrleans.Contracts;
using SwarmOrleans.Disks;
using SwarmOrleans.Restic;

namespace SwarmOrleans.Agent.Backups;

/// <summary>
/// Loads a dump from the target into a scratch task, one at a time, by the code of a restore. Only a failure of the
/// restore command is not transient, because nothing else counts against the dump.
/// </summary>
internal sealed class ScratchLoader(
    VolumeAccess volumes, VolumeDownloader downloader, ScratchContainers containers, TaskCommands commands)
{
    // No volume has a slash in its name.
    private const string StagingKey = "scratch/";

    private static readonly TimeSpan CheckTimeout = TimeSpan.FromMinutes(1);

    private readonly KeyedGate _turns = new();

    /// <summary>Asks a task, or an idle copy if it does not run, whether its image can load a dump.</summary>
    public async Task CheckAsync(BackupCommand command, BackupReply reply, CancellationToken cancellationToken)
    {
        try
        {
            // Its mounts and its entry point may add extensions to those of the image.
            await AskAsync(commands.ShellOf(command));
        }
        catch (Exception e) when (e is TaskException or BackupException { IsTransient: true })
        {
            var task = await containers.FindTaskAsync(command.TaskId, cancellationToken);
            var parameters = ScratchParameters.OfIdle(task, command, CheckTimeout);
            await _turns.RunAsync(
                command.TaskId,
                () => containers.RunAsync(task, parameters, (shell, _) => AskAsync(shell), cancellationToken),
                cancellationToken);
        }

        async Task AskAsync(ContainerShell shell)
        {
            var result = await shell.RunAsync(command.Command, cancellationToken);
            if (result.Status != 0)
            {
                throw new BackupException(result.Errors.LastLine, result.Status != ServerWait.RefusedStatus);
            }

            reply.Directories.AddRange(DumpDescriptions.Parse(result.Output, command.DumpedMounts).Directories);
        }
    }

    public async Task RunAsync(
        BackupCommand command, BackupReply reply, IRepository repository, CancellationToken cancellationToken)
    {
        try
        {
            await _turns.RunAsync(
                "", () => volumes.StageAsync(StagingKey, WatchAsync, cancellationToken), cancellationToken);
        }
        catch (Exception e) when (e is IOException or DiskFullException or UnauthorizedAccessException)
        {
            throw new BackupException(e.Message, isTransient: true);
        }

        async Task WatchAsync(string directory, CancellationToken stop)
        {
            var size = BackupDoubts.OwnBytesOf(command.Items[0].Snapshot);
            var files = await DownloadFilesAsync(command, reply, repository, directory, stop);
            using var claim = await volumes.Disks.ClaimAsync(directory, DiskUse.Staging, size, stop);
            var task = await containers.FindTaskAsync(command.TaskId, stop);
            var mounts = new ScratchMounts(task, command, directory, volumes.Disks);
            await mounts.PrepareAsync(files, stop);
            await claim.WatchAsync(inner => LoadAsync(command, mounts, repository, inner), stop);
            reply.Unproven.Add("logins of clients, because the scratch task has no network");
            reply.Unproven.AddRange(mounts.Lacking.Select(mount => $"a start with the files in {mount.Destination}"));
        }
    }

    private async Task<string?> DownloadFilesAsync(
        BackupCommand command, BackupReply reply, IRepository repository, string directory, CancellationToken stop)
    {
        var snapshot = command.Items[0].Snapshot;
        if (snapshot.Contents?.FilesBytes > ScratchMounts.MaxCopyBytes)
        {
            reply.Unproven.Add("room for the files beside the database, which were only checked against checksums");
            return null;
        }

        return await downloader.WriteOtherFilesAsync(snapshot, repository, directory, DiskUse.Staging, stop);
    }

    private async Task LoadAsync(
        BackupCommand command, ScratchMounts mounts, IRepository repository, CancellationToken cancellationToken)
    {
        var parameters = ScratchParameters.Of(mounts.Original, command, mounts.Mounts);
        if (command.IsTrial)
        {
            var memoryInfo = await File.ReadAllLinesAsync("/proc/meminfo", cancellationToken);
            SpareResources.RequireMemory(memoryInfo, parameters.HostConfig!.Memory);
        }

        var inputs = mounts.Lacking.FindAll(mount => !mounts.IsDumped(mount) && (mount.Type == "bind" || !mount.RW));
        ResticException? download = null;
        try
        {
            await containers.RunAsync(mounts.Original, parameters, PassAsync, cancellationToken);
        }
        catch (Exception) when (download is not null)
        {
            throw new BackupException(download.Message, isTransient: true);
        }
        catch (BackupException e) when (inputs.Count > 0)
        {
            var paths = string.Join(", ", inputs.Select(mount => mount.Destination));
            throw new BackupException($"{e.Message}; the scratch task lacks the bound {paths}", e.IsTransient);
        }

        async Task PassAsync(ContainerShell shell, ContainerInspector inspect)
        {
            if (!await commands.LoadAsync(shell, inspect, command, ReadAsync, cancellationToken))
            {
                throw new TaskException("it has loaded the dump, but then fails its health check; it has no network");
            }
        }

        async Task ReadAsync(Func<Stream, CancellationToken, Task> read, CancellationToken stop)
        {
            try
            {
                await repository.DumpAsync(command.Items[0].Snapshot.Id, BackupNames.DumpFile, read, stop);
            }
            catch (ResticException e)
            {
                download = e;
                throw;
            }
        }
    }
}
