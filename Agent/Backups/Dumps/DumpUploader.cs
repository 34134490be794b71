using SwarmOrleans.Agent.Volumes;
using SwarmOrleans.Contracts;
using SwarmOrleans.Restic;

namespace SwarmOrleans.Agent.Backups;

/// <summary>A dumped volume on its node.</summary>
/// <param name="Item">Its name, and the snapshot to make.</param>
/// <param name="Repository">Its repository.</param>
/// <param name="Directory">Its files; empty if the agent cannot reach them.</param>
/// <param name="Excluded">The absolute paths that no backup of it has.</param>
internal sealed record DumpSource(BackupItem Item, IRepository Repository, string Directory, List<string> Excluded)
{
    /// <summary>The directory as restic's patterns spell it.</summary>
    public string Root => Item.Bind is null ? Directory : Item.Volume;
}

/// <summary>Uploads a dump or a base backup, and the volume's files outside the data directories (BAK-45).</summary>
internal sealed class DumpUploader(
    VolumeAccess volumes, PausedCopy pausedCopy, TaskCommands commands, BaseUploader bases)
{
    public async Task<Upload> RunAsync(
        DumpSource source, BackupCommand command, BackupReply reply, CancellationToken cancellationToken)
    {
        var snapshot = source.Item.Snapshot;
        var dump = command.Mode == BackupMode.Base
            ? await bases.RunAsync(source, command, cancellationToken)
            : await UploadDumpAsync(source, command, reply, cancellationToken);
        var directories = DumpDescriptions.PathsIn(snapshot.Contents, "");
        if (snapshot.Contents is null || directories.Contains(""))
        {
            return dump;
        }

        if (source.Directory.Length == 0)
        {
            reply.Warning = "it lacks the files outside the data directory, because swarmd cannot access the volume";
            return dump;
        }

        // The files come last, so that they include those which the dump's rows name.
        var excluded = source.Excluded.Concat(directories.Select(path => $"{source.Root}/{path}/")).ToList();
        var files = command.PausesWriters
            ? await UploadPausedAsync(source with { Excluded = excluded }, command, reply, cancellationToken)
            : null;
        files ??= await source.Repository.UploadAsync(
            source.Directory, snapshot, isLive: true, excluded, cancellationToken);
        return dump with { OtherFiles = files, AddedBytes = dump.AddedBytes + files.AddedBytes };
    }

    private async Task<Upload> UploadDumpAsync(
        DumpSource source, BackupCommand command, BackupReply reply, CancellationToken cancellationToken)
    {
        var snapshot = source.Item.Snapshot;
        snapshot.Contents = await DescribeAsync(source, command, cancellationToken);
        snapshot.Listeners = await commands.ListenersAsync(command, cancellationToken);
        return await source.Repository.UploadAsync(
            BackupNames.DumpFile,
            (output, stop) => commands.DumpAsync(command, reply, output, stop),
            snapshot,
            cancellationToken);
    }

    private async Task<DumpContents?> DescribeAsync(
        DumpSource source, BackupCommand command, CancellationToken cancellationToken)
    {
        if (command.DescribeCommand.Length > 0)
        {
            return await commands.DescribeAsync(command, cancellationToken);
        }

        if (DataDirectories.Find(source.Directory) is not [var only])
        {
            return null;
        }

        var paths = DataDirectories.FindAuxiliary(source.Directory).Prepend(only);
        return new DumpContents { Directories = { paths.Select(path => new DataDirectory { Path = path }) } };
    }

    // Null if the pause has failed, which must not cost the dump.
    private async Task<Upload?> UploadPausedAsync(
        DumpSource source, BackupCommand command, BackupReply reply, CancellationToken cancellationToken)
    {
        Upload? upload = null;
        try
        {
            await volumes.StageAsync(VolumeUploader.StagingKey, CopyAndUploadAsync, cancellationToken);
        }
        catch (BackupException e)
        {
            reply.Warning = $"the files beside the database were read without a pause of their writers: {e.Message}";
        }

        return upload;

        async Task CopyAndUploadAsync(string directory, CancellationToken stop)
        {
            var staged = new StagedVolume(source.Item.Volume, source.Directory, $"{directory}/0/_data")
            {
                Skipped = source.Excluded.ConvertAll(path => path[(source.Root.Length + 1)..]),
                ServerTaskId = command.TaskId,
            };
            await pausedCopy.RunAsync([staged], directory, VolumeUploader.PauseLimitOf(command), reply, stop);
            upload = await VolumeUploader.UploadCopyAsync(source.Repository, source.Item.Snapshot, staged, stop);
        }
    }
}
