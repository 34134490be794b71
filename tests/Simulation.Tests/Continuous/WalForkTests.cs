using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Backups;
using SwarmOrleans.Control.Nodes;
using SwarmOrleans.Control.Objects;
using SwarmOrleans.Store;

namespace SwarmOrleans.Tests.Simulation.Continuous;

/// <summary>Chains that continue others, while no new base backup ends, and the target as their witness.</summary>
public sealed class WalForkTests
{
    [Theory]
    [InlineData("time")]
    [InlineData("base")]
    [InlineData("undo")]
    [InlineData("loss")]
    [InlineData("two times")]
    public void Loss_TenSecondsAfterARestore_CostsNoCommit(string first) => Database.Run(async db =>
    {
        db.World.Wal.Replays.HoldsBases = true;
        await RestoreAsync(db, first);
        await db.World.PauseAsync(9);
        var arrived = await db.LastArrivalAsync();
        Assert.True(db.Point!.IsStreaming, db.Describe());
        await db.Operator.LoseAsync(db.Server);

        Assert.Equal(arrived, await db.Operator.RestoreAsync(db.Operator.RemedyForLossOf(db.Server).Commands[0]));
        await db.UntilStreamingAsync();
        Assert.Single(db.World.Wal.Replays.Bases);
        await db.Auditor.ReplayRangesAsync();
    });

    [Fact]
    public void Commits_FromBeforeTheEndOfTheRestore_ComeBack() => Database.Run(async db =>
    {
        db.World.Wal.Replays.HoldsBases = true;
        var chainId = db.Chain.Id;
        var row = await db.Operator.BeginAsync($"backup restore shop --before {db.Now.AddSeconds(-5):O}");
        await db.Shop.UntilAsync("it streams", () => db.Row!.OpenChain()?.Id != chainId && db.Point!.IsStreaming);
        var arrived = await db.LastArrivalAsync();
        Assert.True(db.Shop.View.Find<VolumeRestore>(row.Id)!.IsInProgress());
        await db.Operator.LoseAsync(db.Server);
        await db.Shop.EndOfAsync(row);

        Assert.Equal(arrived, await db.Operator.RestoreAsync($"backup restore --lost-node {db.Server}"));
    });

    [Theory]
    [InlineData("time")]
    [InlineData("undo")]
    public void Loss_BeforeTheNewChainHasWal_BringsNoDiscardedCommitBack(string first) => Database.Run(async db =>
    {
        db.World.Wal.Replays.HoldsBases = true;
        db.HasClients = false;
        await db.World.PauseAsync(1);
        await RestoreAsync(db, first, beforeLast: () => db.World.Wal.IsStalled = true);
        var restored = db.Head!.LastCommit;
        await db.Operator.LoseAsync(db.Server);

        var shown = await db.Shop.BeginAsync(new() { LostNodeId = db.Server, DryRun = true });
        Assert.Equal(db.Point!.Time, shown[0].Snapshot.Time);
        Assert.Equal(restored, await db.Operator.RestoreAsync($"backup restore --lost-node {db.Server}"));
    });

    [Fact]
    public void DeadReceiver_IsReplacedAtOnce_AndLeavesNoGap() => Database.Run(async db =>
    {
        db.World.Wal.Replays.HoldsBases = true;
        var chain = db.Chain;
        var meanwhile = db.Now.AddSeconds(5);
        await db.Operator.LoseAsync(chain.NodeId);
        await db.World.PauseAsync(12);

        Assert.True(db.Point!.IsStreaming, db.Describe());
        await db.Auditor.ReplayRangesAsync();
        var command = $"backup restore shop --before {meanwhile:O}";
        Assert.Equal(db.StateAt(meanwhile), await db.Operator.RestoreAsync(command));
    });

    [Theory]
    [InlineData(false, false)]
    [InlineData(true, false)]
    [InlineData(false, true)]
    public void Receiver_ThatDiesRightAfterTheFirstBase_LeavesNoGap_UnlessTheServerRestarts(
        bool hasUploaded, bool restarts) => Database.Run(async db =>
    {
        var replays = db.World.Wal.Replays;
        var former = db.Chain.Id;
        db.IsAudited = false;
        replays.HoldsUploads = !hasUploaded;
        replays.HoldsBases = true;
        await db.Shop.Get<ISwarmStore>().CommitAsync(EndOfChain(db), CancellationToken.None);
        await db.World.PauseAsync(hasUploaded ? 330 : 1);
        Assert.Equal(hasUploaded, db.Row!.History?.Tip is not null);
        replays.HoldsUploads = true;
        replays.HoldsBases = false;
        await db.Shop.UntilAsync("it has a base", () => db.Bases!.LastGood.Snapshot.Wal.ChainId != former);
        var chain = db.Chain;
        replays.HoldsBases = true;
        await db.World.PauseAsync(2);
        var meanwhile = db.Now.AddSeconds(5);
        if (restarts)
        {
            db.CrashServer();
        }

        await db.Operator.LoseAsync(chain.NodeId);
        replays.HoldsUploads = false;
        await db.World.PauseAsync(90);

        var first = replays.Bases.Last().Wal;
        Assert.False(new WalCatalog(replays.Snapshots).LastUploadOf(chain.Id)?.End >= first.End);
        Assert.Equal(!restarts, db.Point!.IsStreaming);
        if (!restarts)
        {
            var command = $"backup restore shop --before {meanwhile:O}";
            Assert.Equal(db.StateAt(meanwhile), await db.Operator.RestoreAsync(command));
        }
    });

    [Fact]
    public void BaseWhoseDamageNobodyKnows_CostsNoCommit() => Database.Run(async db =>
    {
        db.IsAudited = false;
        await db.Shop.BackUpAsync();
        await db.World.PauseAsync(15);
        var arrived = await db.LastArrivalAsync();
        await db.Operator.LoseAsync(db.Server);
        db.World.Wal.Replays.UnreadableIds.Add(db.Bases!.LastGood.Snapshot.Id);

        Assert.Equal(arrived, await db.Operator.RestoreAsync(db.Operator.RemedyForLossOf(db.Server).Commands[0]));
        Assert.Contains(db.Shop.View.All<VolumeRestore>(), row => row.Progress.Warning.Contains("cannot be read"));
    });

    [Fact]
    public void DamagedBase_CostsNoCommit_AlsoByTheRemedy() => Database.Run(async db =>
    {
        db.IsAudited = false;
        await db.Shop.BackUpAsync();
        await db.World.PauseAsync(15);
        var arrived = await db.LastArrivalAsync();
        await db.Operator.LoseAsync(db.Server);
        var record = new BackupRecord(db.Bases!) { VerifyError = "it is damaged", VerifiedAt = null };
        record.Health ??= new RepositoryHealth();
        record.Health.DamagedIds.Add(record.LastGood.Snapshot.Id);
        record.Health.DamagedAt = Google.Protobuf.WellKnownTypes.Timestamp.FromDateTimeOffset(db.Now);
        await db.Shop.Get<ISwarmStore>().CommitAsync(new StoreTransaction().Update(record), CancellationToken.None);
        await db.World.PauseAsync(15);
        db.World.Wal.Replays.HoldsBases = true;

        Assert.Equal(arrived, await db.Operator.RestoreAsync(db.Operator.RemedyForLossOf(db.Server).Commands[0]));

        // That damage is no cause of a later interruption.
        await db.World.PauseAsync(15);
        foreach (var nodeId in db.World.Agents.Keys.Where(id => id != db.Server))
        {
            db.PowerOff(nodeId);
        }

        await db.World.PauseAsync(10);
        Assert.NotEmpty(db.Bases!.VerifyError);
        Assert.DoesNotContain("verification", db.Point!.Notes.Single(note => note.StartsWith("not streaming")));
    });

    [Theory]
    [InlineData("glibc 2.36", false)]
    [InlineData("glibc 2.41", true)]
    public void Restore_OfFilesFromAnotherLibrary_Warns(string present, bool warns) => Database.Run(async db =>
    {
        db.World.Wal.Replays.Bases.Single().Wal.Server.CLibrary = "glibc 2.36";
        await db.Operator.LoseAsync(db.Server);
        var row = db.Row!.Clone();
        row.Server.CLibrary = present;
        await db.Shop.Get<ISwarmStore>().CommitAsync(new StoreTransaction().Update(row), CancellationToken.None);

        var shown = await db.Shop.BeginAsync(new() { LostNodeId = db.Server, DryRun = true });

        Assert.Equal(warns, shown[0].Plan.Warnings.Any(text => text.Contains("indexes", StringComparison.Ordinal)));
    });

    [Fact]
    public void OnlyOtherNode_ReceivesAgain_AsSoonAsItReturns() => Database.Run(agents: 2, story: async db =>
    {
        db.World.Wal.Replays.HoldsBases = true;
        var other = db.Chain.NodeId;
        await db.Operator.LoseAsync(other);
        await db.World.PauseAsync(30);
        Assert.Equal(db.Server, db.Chain.NodeId);

        await db.Shop.ReturnAsync(other);
        await db.World.PauseAsync(20);

        Assert.True(db.Point!.IsStreaming, db.Describe());
        await db.Auditor.ReplayRangesAsync();
    });

    [Fact]
    public void JoiningNode_IsNoFailedReceiver() => Database.Run(agents: 1, story: async db =>
    {
        var joining = new Node { Id = "joining", Spec = new NodeSpec(), Status = new NodeStatus() };
        await db.Shop.Get<ISwarmStore>().CommitAsync(new StoreTransaction().Create(joining), CancellationToken.None);
        await db.World.PauseAsync(330);

        // The simulated manager has no agent.
        Assert.Equal("m1 is not READY, or not active", db.Row!.ReceiverError);
    });

    [Fact]
    public void ContinuedBackups_StayUntilANewBaseHasAged() => Database.Run(async db =>
    {
        db.IsAudited = false;
        db.World.Wal.Replays.HoldsBases = true;
        var first = db.Chain.Id;
        await RestoreAsync(db, "time");
        await db.UntilStreamingAsync(first);
        db.Skip(TimeSpan.FromDays(8));
        db.World.Wal.Replays.HoldsBases = false;
        await db.World.PauseAsync(330);
        db.Skip(TimeSpan.FromHours(2));
        await db.World.PauseAsync(330);

        Assert.Contains(db.World.Wal.Replays.Bases, snapshot => snapshot.Wal.ChainId == first);
        await db.Auditor.ReplayRangesAsync();

        db.Skip(TimeSpan.FromDays(8));
        await db.World.PauseAsync(330);
        Assert.DoesNotContain(db.World.Wal.Replays.Snapshots, snapshot => snapshot.Wal.ChainId == first);
        Assert.Empty(db.Warnings);
    });

    [Fact]
    public void FullTarget_BlocksNoRestore_NorTheOneAfterIt() => Database.Run(async db =>
    {
        db.World.Target.IsFull = true;
        await db.World.PauseAsync(30);
        foreach (var _ in Enumerable.Range(0, 2))
        {
            var arrived = await db.LastArrivalAsync();
            var spare = db.World.Agents.Values.Where(agent => agent.IsUp && agent.NodeId != db.Server)
                .First(agent => db.Row!.Chains.All(chain => chain.NodeId != agent.NodeId));
            await db.Operator.LoseAsync(db.Server);
            db.HasClients = false;
            await db.Shop.RestoreAsync(new StartRestoreRequest { LostNodeId = db.Server, NodeId = spare.NodeId });

            Assert.Equal(arrived, db.Head!.LastCommit);
            db.HasClients = true;
            await db.UntilStreamingAsync();
        }

        Assert.Contains("the backup target is full", Assert.Single(db.Warnings).Cause);
    });

    [Theory]
    [InlineData("further", 0)]
    [InlineData("other bytes", 900)]
    [InlineData("base", 900)]
    public void MachineSnapshot_EndsTheChain_ThatTheTargetKnowsBetter(string knowledge, int commits) =>
        Database.Run(agents: 1, story: async db =>
    {
        db.IsAudited = false;
        var chainId = db.Chain.Id;
        var rollBack = db.TakeMachineSnapshot();
        var replays = db.World.Wal.Replays;
        var known = replays.Snapshots.ConvertAll(snapshot => snapshot.Id);
        db.Commit(200);
        await db.Shop.BackUpAsync();
        await db.World.PauseAsync(15);
        replays.Snapshots.RemoveAll(s => knowledge == "base" && s.Mode == BackupMode.Wal && !known.Contains(s.Id));

        await rollBack();
        db.Commit(commits + 1);
        await db.Shop.ReturnAsync(db.Server);
        await db.UntilStreamingAsync(chainId);
        var time = db.Now;
        await db.World.PauseAsync(20);

        Assert.Contains("the target has other WAL", db.Row!.EndReason);
        Assert.Equal(db.StateAt(time), await db.Operator.RestoreAsync($"backup restore shop --before {time:O}"));
    });

    private static StoreTransaction EndOfChain(Database db)
    {
        var row = db.Row!.Clone();
        WalChains.End(row, "the test needs a first chain", db.Now);
        return new StoreTransaction().Update(row);
    }

    private static async Task RestoreAsync(Database db, string kind, Action? beforeLast = null)
    {
        if (kind is "undo" or "two times")
        {
            await RestoreAsync(db, "time");
            await db.UntilStreamingAsync();
            db.Commit();
            await db.World.PauseAsync(10);
        }

        var time = db.Now.AddSeconds(-5);
        db.Commit();
        await db.World.PauseAsync(6);
        beforeLast?.Invoke();
        switch (kind)
        {
            case "undo":
                await db.Shop.UndoAsync();
                break;
            case "loss":
                await db.Operator.LoseAsync(db.Server);
                await db.Operator.RestoreAsync($"backup restore --lost-node {db.Server}");
                break;
            case "base":
                await db.Operator.RestoreAsync($"backup restore shop --backup {db.Bases!.LastGood.Snapshot.Id[..8]}");
                break;
            default:
                db.Auditor.RequireExact(await db.Operator.RestoreAsync($"backup restore shop --before {time:O}"), time);
                break;
        }
    }
}
