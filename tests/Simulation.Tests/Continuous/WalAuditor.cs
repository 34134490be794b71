using Google.Protobuf.WellKnownTypes;
using SwarmOrleans.Contracts;
using SwarmOrleans.Silo.OffsiteBackups;
using SwarmOrleans.Tests.Simulation.Restores;
using SwarmOrleans.Tests.Simulation.World;
using SwarmOrleans.Tests.Unit.Agent.OffsiteBackups;

namespace SwarmOrleans.Tests.Simulation.Continuous;

/// <summary>Compares what <c>backup ls</c> and <c>status</c> say with the bytes on the disks and the target.</summary>
internal sealed class WalAuditor(Database database)
{
    private readonly Dictionary<string, TimeSpan> _wrongSince = [];

    /// <summary>How long the managers may take to notice a fault.</summary>
    public double DetectionSeconds { get; set; } = 10;

    private SimWorld World => database.World;

    private SimReplays Replays => World.Wal.Replays;

    public void Check()
    {
        // Without a leader, no command is answered.
        if (World.Group.Leader is null || database.Point is not { } point || database.Head is not { } head)
        {
            _wrongSince.Clear();
            return;
        }

        var safe = point.IsStreaming ? database.Now.AddSeconds(-1) : point.Time?.ToDateTimeOffset();
        var isHonest = safe is null || Survives(head.CommitBefore(safe.Value));
        RequireSoon(Invariant.StatedLoss, isHonest, "more would be lost than is stated", DetectionSeconds);
        RequireSoon(Invariant.Retention, point.Ranges.All(IsStored), "a listed range lacks data", DetectionSeconds);

        var isExpected = database.Bases is not null && database.IsServing;
        var isTold = !isExpected || point.Ranges.Any(range => range.IsOpen) || database.Warnings.Count > 0;
        RequireSoon(Invariant.StatedLoss, isTold, "it does not stream, and that is no problem", 60 + DetectionSeconds);

        var isRaised = !point.IsStreaming || database.Postgres.KeepSize == SimPostgres.RaisedKeepSize;
        RequireSoon(Invariant.Setting, isRaised, "the server keeps no WAL", DetectionSeconds);
        if (database.Bases is { Trial: { SkipReason: "" } trial, VerifyError: "" })
        {
            var hasWal = Replays.Trials.GetValueOrDefault(trial.SnapshotId)?.Id
                > World.Target.Contents[trial.SnapshotId];
            Invariant.Trial.Require(hasWal, "a trial has passed without WAL");
        }
    }

    /// <summary>Plans and replays both ends of each listed range, a time between, and both sides of a commit.</summary>
    public async Task ReplayRangesAsync()
    {
        foreach (var range in database.Point!.Ranges)
        {
            var start = range.Start.ToDateTimeOffset();
            var end = range.IsOpen ? database.Now : range.End.ToDateTimeOffset();
            var between = start + ((end - start) * World.Group.Random.NextDouble());
            var commit = database.StateAt(between).CommitTime!.Value;
            DateTimeOffset[] times = [end, start, between, commit, commit.AddMicroseconds(1)];
            foreach (var time in times.Where(time => time >= start))
            {
                var request = new StartRestoreRequest { Project = Shop.Name, DryRun = true };
                request.Before = time.ToTimestamp();
                var point = (await database.Shop.BeginAsync(request))[0].Snapshot;
                Invariant.ExactReplay.Require(point.Replay is not null, $"{time:O} gets a dump");
                point = await database.Shop.Get<WalRestores>().CompleteAsync(SimPostgres.Volume, point, default);
                RequireExact(Replays.Replay(point), time);
            }
        }
    }

    /// <summary>A commit that was rolled back before it was sent has left no trace.</summary>
    public void RequireExact(WalEntry restored, DateTimeOffset before)
    {
        var expected = database.StateAt(before);
        var isExact = restored.LastCommit == expected
            || (expected.IsRolledBack && restored.LastCommit.CommitTime < before);
        Invariant.ExactReplay.Require(isExact, $"{before:O} restores {restored.LastCommit}, not {expected}");
    }

    private void RequireSoon(Invariant invariant, bool holds, string violation, double seconds)
    {
        if (holds)
        {
            _wrongSince.Remove(violation);
            return;
        }

        _wrongSince.TryAdd(violation, World.Time.Elapsed);
        if ((World.Time.Elapsed - _wrongSince[violation]).TotalSeconds > seconds)
        {
            invariant.Require(false, violation + database.Describe());
        }
    }

    private bool Survives(WalEntry commit) =>
        Replays.Bases.Reverse().Any(first => Reaches(first, commit, database.Server))
        || World.Target.SnapshotsIn("volumes/db").Exists(dump => Replays.ContentOf(dump).Includes(commit));

    private bool IsStored(WalRange range)
    {
        var spans = Replays.Snapshots.Select(snapshot => snapshot.Wal)
            .Append(World.Wal.Spools.GetValueOrDefault(range.ChainId)?.Files.Journal?.Span);
        var hasParent = spans.Any(span => span?.ChainId == range.ChainId && span.Parent is not null);
        var bases = Replays.Bases.Where(first => hasParent || first.Wal.ChainId == range.ChainId).Reverse().ToList();
        var last = database.StateAt(range.End.ToDateTimeOffset());
        return bases.Exists(first => first.Wal.Until <= range.Start)
            && (last.IsRolledBack || range.End < range.Start || bases.Exists(first => Reaches(first, last, "")));
    }

    private bool Reaches(BackupSnapshot snapshot, WalEntry commit, string lostNodeId)
    {
        var first = Replays.ContentOf(snapshot);
        var places = Replays.Uploads.Reverse().ToList();
        foreach (var spool in World.Wal.Spools.Values.Where(spool => spool.NodeId != lostNodeId))
        {
            places.InsertRange(0, [spool.Files.Kept, spool.Files.Incoming]);
        }

        var needed = commit.History().TakeWhile(entry => entry != first);
        return first.Includes(commit)
            || (commit.Includes(first) && needed.All(e => MemorySegments.Have(places, e.Record, e.Timeline)));
    }
}
