using Google.Protobuf.WellKnownTypes;
using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Backups;
using SwarmOrleans.Store;
using SwarmOrleans.Tests.Unit.Silo.LocalVolumes;

namespace SwarmOrleans.Tests.Unit.Silo.OffsiteBackups;

/// <summary>A chain with base backups at the seconds 10 and 50, and with WAL up to the second 100.</summary>
public sealed class ReplayFaultTests
{
    private readonly VolumeRestore _row = new() { Id = "r", Volume = "db", IsRecovery = true };

    private readonly WalCatalog _target = new(
    [
        Snapshot("11111111", BackupMode.Base, 5, 10),
        Snapshot("22222222", BackupMode.Base, 45, 50),
        Snapshot("33333333", BackupMode.Wal, 0, 100),
    ]);

    [Fact]
    public void BrokenBase_GivesWayToTheOneBefore_AndThenToTheScheduledBackups()
    {
        Assert.Contains("base backup 22222222 cannot be replayed", Fail(reachable: null));

        Assert.Equal("wal-11111111-end", Choose()!.Id);
        Assert.EndsWith("which loses nothing more", ReplayFaults.CostOf(_row));

        Fail(reachable: null);
        Assert.Null(Choose());
    }

    [Fact]
    public void DamagedWal_CostsOnlyWhatFollowsIt()
    {
        Fail(reachable: 70);
        Fail(reachable: 70);

        Assert.Equal("wal-22222222-70000000", Choose()!.Id);
        Assert.EndsWith("from 1970-01-01 00:01:10Z to 1970-01-01 00:01:40Z", ReplayFaults.CostOf(_row));
    }

    [Fact]
    public void RepeatedFault_EndsTheAttempts()
    {
        for (var attempt = 0; attempt < 4; attempt++)
        {
            Fail(reachable: 70);
        }

        Assert.Null(Choose());
    }

    private static BackupSnapshot Snapshot(string id, BackupMode mode, uint start, uint end) => new()
    {
        Id = id,
        Mode = mode,
        Time = new Timestamp { Seconds = end },
        Wal = new WalSpan { ChainId = "c", Start = start, End = end, Until = new() { Seconds = end }, Server = new() },
    };

    private BackupSnapshot? Choose()
    {
        var world = new ClaimWorld();
        world.Commit(new StoreTransaction().Create(_row.Clone()));
        var points = new WalPoints(world.View, [new WalStream()], _target, new Dictionary<string, WalReply>())
        {
            AcceptsGaps = true,
        };
        _row.Snapshot = points.Newest().SingleOrDefault();
        return _row.Snapshot;
    }

    private string Fail(int? reachable)
    {
        Choose();
        var time = reachable is null ? null : new Timestamp { Seconds = reachable.Value };
        return ReplayFaults.Add(_row, new ReplayFault { Error = "broken", Reachable = time });
    }
}
