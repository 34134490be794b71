using SwarmOrleans.Agent.Volumes;
using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Backups;
using SwarmOrleans.Control.Volumes;
using SwarmOrleans.Silo.OffsiteBackups;
using SwarmOrleans.Silo.Streams;
using SwarmOrleans.Tests.Simulation.World;
using Verb = SwarmOrleans.Contracts.RestoreCommand.Types.Verb;

namespace SwarmOrleans.Tests.Simulation.Restores;

/// <summary>The agents' backup and restore protocols, over the simulated volumes and target.</summary>
internal sealed class SimBackupAgents(SimWorld world) : IBackupAgents, IRestoreAgents, INodeStreams
{
    /// <summary>The content of a volume that has a part of a dump.</summary>
    public const int HalfLoaded = -1;

    private readonly KeyedGate _places = new();
    private readonly Dictionary<string, int> _dumps = [];

    public Dictionary<(string, string), SwapJournal> Journals { get; } = [];

    public Dictionary<(string, string), ulong> Inodes { get; } = [];

    /// <summary>The restore command exits with an error half-way.</summary>
    public bool FailsLoads { get; set; }

    /// <summary>The content that an upgrade makes of another.</summary>
    public Func<int, int> Convert { get; set; } = content => content + SimUpgrades.NewFormat;

    /// <summary>Called after each change of a disk.</summary>
    public Action? OnChange { get; set; }

    private SimLocalVolumes Volumes => world.LocalVolumes;

    public Task<BackupReply> RunAsync(string nodeId, BackupCommand command, CancellationToken cancellationToken) =>
        RunStagedAsync(nodeId, command, (copy, stop) => copy(stop), cancellationToken);

    public async Task<BackupReply> RunStagedAsync(
        string nodeId, BackupCommand command, WhileStopped whileStopped, CancellationToken cancellationToken)
    {
        if (command is { Verb: BackupCommand.Types.Verb.Verify, Items: [{ Snapshot: { Replay: not null } point }] })
        {
            await Volumes.TravelAsync(nodeId, 1000, cancellationToken);
            world.Wal.Replays.Try(point);
            return new BackupReply();
        }

        var contents = new List<int>();
        await whileStopped(CopyAsync, cancellationToken);
        var reply = new BackupReply();
        foreach (var (item, content) in command.Items.Zip(contents))
        {
            var name = BackupNames.RepositoryOf(item.Volume, command.Mode);
            var repository = world.Target.Open(command.Access, name, item.Password);
            var upload = await repository.UploadAsync("", item.Snapshot, isLive: false, [], cancellationToken);
            world.Target.Contents[upload.SnapshotId] = content;
            await Volumes.TravelAsync(nodeId, 200, cancellationToken);
            await repository.CompleteAsync(upload, cancellationToken);
            reply.Items.Add(new BackupReply.Types.Item { Volume = item.Volume });
        }

        return reply;

        async Task CopyAsync(CancellationToken stop)
        {
            await Volumes.TravelAsync(nodeId, 500, stop);
            if (command.Mode == BackupMode.Base)
            {
                contents.Add(await world.Wal.Replays.TakeBaseAsync(nodeId, command, stop));
                return;
            }

            contents.AddRange(command.Items.Select(item => Volumes.Content.GetValueOrDefault((nodeId, item.Volume))));
        }
    }

    // A command is carried out even if its manager has died meanwhile, and possibly very late.
    public async Task<RestoreReply> RunAsync(string nodeId, RestoreCommand command, CancellationToken cancellationToken)
    {
        var reply = new RestoreReply();
        var delivery = DeliverAsync();
        await Task.WhenAny(delivery).OrCancelledAsync(cancellationToken);
        await delivery;
        await Volumes.TravelAsync(nodeId, 100, cancellationToken);
        return reply;

        async Task DeliverAsync()
        {
            await Volumes.TravelAsync(nodeId, world.Group.Random.Next(8) == 0 ? 15_000 : 100, CancellationToken.None);
            await _places.RunAsync(
                command.AsideName,
                async () => reply = await ServeAsync(nodeId, command, cancellationToken),
                CancellationToken.None);
        }
    }

    public Task<NodeStream> OpenAsync(string nodeId, string protocol, CancellationToken cancellationToken) =>
        throw new NotSupportedException("the simulation has no archives");

    private async Task<RestoreReply> ServeAsync(string nodeId, RestoreCommand command, CancellationToken stream)
    {
        var swap = new ContentSwap(new SimPlace(world, nodeId, command), command);
        if (command.Verb == Verb.Download && !swap.IsStaged && !swap.IsOutdated)
        {
            await world.Target.ReachAsync(stream);
            await Volumes.TravelAsync(nodeId, 1000, stream);
            var snapshot = command.Backup.Items[0].Snapshot;
            if (snapshot.Replay is { } replay && world.Wal.Replays.UnreadableIds.Contains(replay.Base.Id))
            {
                throw new Restic.ResticException(Restic.ResticError.Other, "restic: invalid data returned");
            }

            (_dumps[command.AsideName], var fork) = snapshot.Replay is null
                ? (world.Target.Contents[snapshot.Id], null)
                : world.Wal.Replays.Restore(snapshot);
            Volumes.Content[(nodeId, command.AsideName)] = command.LoadsDump ? 0 : _dumps[command.AsideName];
            swap.Stage(fork: fork);
        }
        else if (command.Verb == Verb.Load && !swap.IsOutdated)
        {
            await LoadAsync(nodeId, command);
        }

        var upgrade = await SimUpgrades.ServeAsync(world, nodeId, command, swap);
        return new RestoreReply(await swap.RunAsync(CancellationToken.None)) { Upgrade = upgrade };
    }

    private async Task LoadAsync(string nodeId, RestoreCommand command)
    {
        var volume = (nodeId, command.Volume);
        RequireTask();
        world.Guard(() => Assert.Equal(0, Volumes.Content[volume]));
        Volumes.Content[volume] = HalfLoaded;
        await Volumes.TravelAsync(nodeId, 2000, CancellationToken.None);
        RequireTask();
        if (FailsLoads)
        {
            throw new NodeStreamException("the restore command exited with status 3");
        }

        Volumes.Content[volume] = _dumps[command.AsideName];

        void RequireTask()
        {
            if (!world.Agents[nodeId].Machine.Running.Contains(command.Backup.TaskId))
            {
                throw new NodeStreamException("the container has exited");
            }
        }
    }
}
