using SwarmOrleans.Contracts;
using SwarmOrleans.Disks;
using SwarmOrleans.Restic;

namespace SwarmOrleans.Agent.OffsiteBackups.Scratch;

/// <summary>Loads a dump from the target into a scratch task, which must not fill the disk.</summary>
internal sealed class ScratchLoader(VolumeAccess volumes, ScratchContainers containers, TaskCommands commands)
{
    public async Task RunAsync(BackupCommand command, IRepository repository, CancellationToken cancellationToken)
    {
        var snapshot = command.Items[0].Snapshot;
        var (root, _) = await volumes.Engine.DescribeAsync(cancellationToken);
        ResticException? download = null;
        try
        {
            using var claim = await volumes.Disks.ClaimAsync(
                root, DiskUse.Staging, snapshot.SizeBytes, cancellationToken);
            await claim.WatchAsync(LoadAsync, cancellationToken);
        }
        catch (Exception e) when (e is DiskFullException || download is not null)
        {
            throw new BackupException((download ?? e).Message, isTransient: true);
        }

        Task LoadAsync(CancellationToken stop) => containers.RunAsync(
            command, (shell, isHealthy) => commands.LoadAsync(shell, isHealthy, command, ReadAsync, stop), stop);

        async Task ReadAsync(Func<Stream, CancellationToken, Task> read, CancellationToken stop)
        {
            try
            {
                await repository.DumpAsync(snapshot.Id, BackupNames.DumpFile, read, stop);
            }
            catch (ResticException e)
            {
                download = e;
                throw;
            }
        }
    }
}
