using Google.Protobuf.WellKnownTypes;
using SwarmOrleans.Agent.Backups;
using SwarmOrleans.Agent.Volumes;
using SwarmOrleans.Contracts;
using SwarmOrleans.Tests.Simulation.Sabotage;
using SwarmOrleans.Tests.Simulation.World;
using SwarmOrleans.Tests.Unit.Agent.OffsiteBackups;

namespace SwarmOrleans.Tests.Simulation.Continuous;

/// <summary>Base backups and uploads on the simulated target, and their replay up to the agent's real target.</summary>
internal sealed class SimReplays(SimWorld world)
{
    public const string Repository = "wal/volumes/db";

    private readonly Dictionary<string, MemorySegments> _uploads = [];

    /// <summary>By base backup, how far its last trial has come.</summary>
    public Dictionary<string, WalEntry> Trials { get; } = [];

    public List<BackupSnapshot> Snapshots => world.Target.SnapshotsIn(Repository);

    public IEnumerable<BackupSnapshot> Bases => Snapshots.Where(snapshot => snapshot.Mode == BackupMode.Base);

    private SimPostgres Postgres => world.Wal.Postgres;

    public WalEntry ContentOf(BackupSnapshot snapshot) => Postgres.Entries[world.Target.Contents[snapshot.Id] - 1];

    public IEnumerable<MemorySegments> UploadsOf(string chainId) =>
        Snapshots.Where(s => s.Mode == BackupMode.Wal && s.Wal.ChainId == chainId).Select(s => _uploads[s.Id]);

    public IEnumerable<MemorySegments> Uploads =>
        Snapshots.Where(snapshot => snapshot.Mode == BackupMode.Wal).Select(snapshot => _uploads[snapshot.Id]);

    /// <summary>Base backups wait while this is set, as those of a large database would.</summary>
    public bool HoldsBases { get; set; }

    /// <summary>The base backups that the target cannot deliver.</summary>
    public HashSet<string> UnreadableIds { get; } = [];

    /// <summary>The uploads of WAL fail meanwhile.</summary>
    public bool HoldsUploads { get; set; }

    /// <summary>The record that some files have at a position; null if no server has written those bytes.</summary>
    public WalEntry? Find(MemorySegments files, ulong start, uint timeline) => Postgres.Entries
        .LastOrDefault(entry => entry.Record.Start == start && MemorySegments.Have([files], entry.Record, timeline));

    public async Task UploadAsync(WalCommand command, WalSpan span, MemorySegments files)
    {
        if (HoldsUploads)
        {
            throw new NodeStreamException("the upload was interrupted", isTransient: true);
        }

        var repository = world.Target.Open(command.Access, Repository, command.Item.Password);
        var snapshot = new BackupSnapshot(command.Item.Snapshot) { Wal = span.Clone() };
        var upload = await repository.UploadAsync("", snapshot, isLive: false, [], CancellationToken.None);
        _uploads[upload.SnapshotId] = files;
    }

    /// <summary>Gives the command's snapshot its span, and returns its content.</summary>
    public async Task<int> TakeBaseAsync(string nodeId, BackupCommand command, CancellationToken cancellationToken)
    {
        var span = command.Items[0].Snapshot.Wal;
        span.Start = Mark().Record.Start;
        await world.LocalVolumes.TravelAsync(nodeId, 2000, cancellationToken);
        while (HoldsBases)
        {
            await world.LocalVolumes.TravelAsync(nodeId, 2000, cancellationToken);
        }

        var last = Mark();
        Postgres.Append(nodeId, WalFormat.Switch);
        span.End = last.Record.End;
        span.Until = Postgres.Clock.GetUtcNow().AddMicroseconds(1).ToTimestamp();
        return last.Id;

        WalEntry Mark()
        {
            if (Postgres.RunOf(nodeId, command.TaskId) != span.Server.StartTime)
            {
                throw new NodeStreamException("the server has just restarted", isTransient: true);
            }

            return Postgres.Append(nodeId, record => WalFormat.Insert(record, world.Group.Random, 50));
        }
    }

    public void Try(BackupSnapshot point) => Trials[point.Replay.Base.Id] =
        world.Saboteur.Does(InjectedBug.TryBaseAlone) ? ContentOf(point.Replay.Base) : Replay(point);

    public WalEntry Replay(BackupSnapshot point) => Run(point).Last;

    /// <summary>Replays and promotes. Returns the content, and the fork that the agent reports.</summary>
    public (int Content, WalFork Fork) Restore(BackupSnapshot point)
    {
        var (last, fork) = Run(point);
        var promoted = Postgres.Promote(last);
        world.Guard(() => Assert.Equal(promoted.Timeline, fork.Server.Timeline));
        return (promoted.Id, fork);
    }

    private (WalEntry Last, WalFork Fork) Run(BackupSnapshot point)
    {
        var replay = point.Replay;
        var first = ContentOf(replay.Base);
        if (replay.WalIds.Append(replay.Base.Id).Except(Snapshots.Select(snapshot => snapshot.Id)).Any())
        {
            throw new NodeStreamException("the target has no such snapshot");
        }

        var wal = new MemorySegments();
        if (replay.End == 0)
        {
            foreach (var entry in first.History().TakeWhile(e => e.Record.End > WalFormat.SegmentOf(first.Record.End)))
            {
                wal.Put(entry.Record, first.Timeline);
            }

            return (first, new ReplayRoute(point, new ReplayTarget(null, false)).ForkIn(wal));
        }

        foreach (var (name, content) in replay.Parts.SelectMany(FilesOf))
        {
            wal.Files[$"{first.Timeline:X8}{name[8..]}"] = content;
        }

        if (!MemorySegments.Have([wal], first.Record, first.Timeline))
        {
            throw new NodeStreamException("the WAL does not continue the base backup");
        }

        if (world.Saboteur.Does(InjectedBug.IgnorePartialSegment))
        {
            replay = new WalReplay(replay) { End = WalFormat.SegmentOf(replay.End - 1) };
        }

        try
        {
            var target = ReplayTarget.Find(wal, replay, CancellationToken.None);
            var last = target.LastRecord is { } record ? Find(wal, record.Start, first.Timeline)! : first;
            return (last, new ReplayRoute(point, target).ForkIn(wal));
        }
        catch (BackupException e)
        {
            throw new NodeStreamException(e.Message);
        }
    }

    private IEnumerable<KeyValuePair<string, byte[]>> FilesOf(WalPart part)
    {
        if (part.NodeId.Length == 0)
        {
            return _uploads[part.SnapshotId].Files;
        }

        var files = world.Wal.Spools.GetValueOrDefault(part.ChainId)?.Files.Kept.Files;
        var first = WalFormat.NameOf(part.Timeline, part.Start);
        if (world.Agents[part.NodeId] is not { IsUp: true, IsIsolated: false } || files?.ContainsKey(first) != true)
        {
            throw new NodeStreamException("the spool no longer has that WAL", isTransient: true);
        }

        return files.Where(file => string.CompareOrdinal(file.Key, first) >= 0);
    }
}
