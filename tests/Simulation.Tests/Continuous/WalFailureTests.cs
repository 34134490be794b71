using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Backups;
using SwarmOrleans.Tests.Simulation.Guarding;
using SwarmOrleans.Tests.Unit.Agent.OffsiteBackups;
using static SwarmOrleans.Tests.Simulation.Continuous.DatabaseOperator;

namespace SwarmOrleans.Tests.Simulation.Continuous;

/// <summary>What each failure costs. A command that is printed is also carried out.</summary>
public sealed class WalFailureTests
{
    [Fact]
    public void PartitionedPrimary_GoesOn_AndItsChainCatchesUp() => Database.Run(async db =>
    {
        var before = (db.Server, db.Chain.Id);
        var cut = db.Now;
        db.World.Agents[db.Server].IsIsolated = true;
        await db.World.PauseAsync(120);

        Assert.True(db.Head!.LastCommit.CommitTime > db.Now.AddSeconds(-3));
        Assert.False(db.Point!.IsStreaming);
        Assert.InRange(db.Point.Time.ToDateTimeOffset(), cut.AddSeconds(-6), cut);

        db.World.Agents[db.Server].IsIsolated = false;
        await db.UntilStreamingAsync();
        Assert.Equal(before, (db.Server, db.Chain.Id));
        await db.Auditor.ReplayRangesAsync();
    });

    [Fact]
    public void OldPrimary_ThatReturns_IsStopped_AndKeepsItsCopy() => Database.Run(async db =>
    {
        var old = db.World.Agents[db.Server];
        var chain = db.Chain;
        var spool = db.World.Wal.Spools[chain.Id];
        var arrived = await db.LastArrivalAsync();
        old.IsIsolated = true;
        await db.World.PauseAsync(60);

        Assert.Equal(arrived, await db.Operator.RestoreAsync($"backup restore --lost-node {old.NodeId}"));
        var kept = db.Postgres.HeadOn(old.NodeId)!;
        old.IsIsolated = false;
        await db.Shop.UntilAsync("it is stopped", () => !old.Machine.Running.Any());
        await db.UntilStreamingAsync(chain.Id);

        Assert.True(kept.Id > arrived.Id);
        Assert.Equal(kept, db.Postgres.HeadOn(old.NodeId));
        Assert.Equal(arrived, spool.Last);
        Assert.NotEmpty(spool.Files.Journal!.Seal);
    });

    [Fact]
    public void DeadPrimary_GetsEveryCommit_AsTheRemedyAndTheReplacementSay() => Database.Run(async db =>
    {
        var arrived = await db.LastArrivalAsync();
        await db.Operator.LoseAsync(db.Server);

        var plan = await db.Operator.PlanReplacementAsync(db.Server);
        var remedy = db.Operator.RemedyForLossOf(db.Server);
        var shown = await db.Shop.BeginAsync(new() { LostNodeId = db.Server, DryRun = true });

        Assert.Contains(plan.Effects, effect => effect.Contains("gets every commit that has arrived"));
        Assert.Equal(db.Point!.Time, plan.BackupTimes["db"]);
        Assert.Contains("gets every commit that has arrived", remedy.Text);
        Assert.Equal(arrived.CommitTime, shown[0].Snapshot.Wal.LastCommit.ToDateTimeOffset());
        Assert.Empty(db.World.Wal.Spools[db.Chain.Id].Files.Journal!.Seal);
        Assert.Equal(arrived, await db.Operator.RestoreAsync(Assert.Single(remedy.Commands)));
    });

    [Fact]
    public void SilentNode_IsAProblem_SinceItsServerMayTakeCommits() => Database.Run(async db =>
    {
        db.World.Agents[db.Server].IsIsolated = true;
        await db.World.PauseAsync(75);

        var listed = BackupListing.Of(db.Shop.View, db.Now).Backups.Single(backup => backup.Mode == BackupMode.Base);
        Assert.Equal("interrupted", listed.StreamState);
        Assert.Contains("may still take commits", Assert.Single(db.Warnings).Cause);
        Assert.Contains(db.Server, db.Warnings[0].Remedies.First().Text);
    });

    [Fact]
    public void DeadReceiver_WhoseSuccessorFindsNoWal_LeavesAGap() => Database.Run(async db =>
    {
        var chain = db.Chain;
        var died = db.Now;
        db.PowerOff(chain.NodeId);
        db.Commit(40);
        db.Postgres.KeptFrom = db.Head!.Record.From;
        await db.UntilStreamingAsync(chain.Id);

        await db.Shop.ReturnAsync(chain.NodeId);
        await db.Shop.UntilAsync("its spool is uploaded", () => db.World.Wal.Spools.Count == 1);
        await db.Auditor.ReplayRangesAsync();
        var end = db.Point!.Ranges[0].End.ToDateTimeOffset();
        Assert.InRange(end, died.AddSeconds(-3), died);

        var inGap = $"backup restore shop --before {died.AddSeconds(5):O}";
        var refusal = await RefusalOfAsync(db.Operator.BeginAsync(inGap));
        Assert.Equal(db.StateAt(end), await db.Operator.RestoreAsync(CommandIn(refusal)));
    });

    [Theory]
    [InlineData("refusal")]
    [InlineData("remedy")]
    [InlineData("prompt")]
    [InlineData("removed")]
    public void BothNodesDead_LeaveTheLastUpload_WhichMustBeAskedFor(string way) => Database.Run(async db =>
    {
        await db.World.PauseAsync(370);
        var uploaded = db.World.Wal.Replays.Snapshots[^1].Wal.Until.ToDateTimeOffset();
        var receiver = db.Chain.NodeId;
        await db.Operator.LoseAsync(db.Server);
        if (way != "prompt")
        {
            await db.Operator.LoseAsync(receiver);
        }

        if (way == "removed")
        {
            await new VolumeOperator(db.World, new Random(1)).RemoveNodeAsync(receiver);
        }

        var refusal = await RefusalOfAsync(
            db.Operator.BeginAsync($"backup restore --lost-node {db.Server}", () => db.Operator.LoseAsync(receiver)));
        var remedy = db.Operator.RemedyForLossOf(db.Server);

        Assert.Contains($"its newest WAL is on {receiver}", refusal);
        Assert.Equal($"what was written since {uploaded:u}", remedy.DataLoss);
        var command = way == "remedy" ? Assert.Single(remedy.Commands) : CommandIn(refusal);
        Assert.Equal(db.StateAt(uploaded), await db.Operator.RestoreAsync(command));
        await db.UntilStreamingAsync();
    });

    [Fact]
    public void NewPrimary_ThatDiesBeforeItsWalArrives_LosesWhatStatusHasSaid() => Database.Run(async db =>
    {
        var arrived = await db.LastArrivalAsync();
        var died = db.Now;
        await db.Operator.LoseAsync(db.Server);
        db.World.Wal.IsStalled = true;
        db.World.Wal.Replays.HoldsBases = true;
        var third = db.World.Agents.Keys.Except([db.Server, db.Chain.NodeId]).First();
        await db.Shop.RestoreAsync(new StartRestoreRequest { LostNodeId = db.Server, NodeId = third });
        await db.World.PauseAsync(65);

        var stated = db.Point!.Time.ToDateTimeOffset();
        Assert.InRange(stated, died.AddSeconds(-6), died);
        Assert.Contains($"what was written since {stated:u}", Assert.Single(db.Warnings).Cause);

        await db.Operator.LoseAsync(third);
        Assert.Equal(arrived, await db.Operator.RestoreAsync(db.Operator.RemedyForLossOf(third).Commands[0]));
    });

    [Fact]
    public void IdleServersRange_OutlivesAPowerCutOfItsReceiver() => Database.Run(async db =>
    {
        db.HasClients = false;
        await db.World.PauseAsync(120);
        await db.Operator.StopAsync();
        await db.Operator.LoseAsync(db.Chain.NodeId);
        await db.Shop.ReturnAsync(db.Chain.NodeId);

        await db.Auditor.ReplayRangesAsync();
    });

    [Fact]
    public void LostQuorum_StopsTheUploads_AndLeavesNoGap() => Database.Run(managers: 3, story: async db =>
    {
        var chainId = db.Chain.Id;
        var followers = db.World.Managers.Values.Where(m => m.Id != db.World.Group.Leader!.Address).ToList();
        var uploads = db.World.Wal.Replays.Snapshots.Count;
        followers.ForEach(manager => manager.Crash());
        await db.World.PauseAsync(330);

        Assert.True(db.Head!.LastCommit.CommitTime > db.Now.AddSeconds(-3));
        Assert.Equal(uploads, db.World.Wal.Replays.Snapshots.Count);
        Assert.False(db.Point!.IsStreaming);

        followers.ForEach(manager => manager.Start());
        await db.UntilStreamingAsync();
        Assert.Equal(chainId, Assert.Single(db.Point.Ranges).ChainId);
        await db.Auditor.ReplayRangesAsync();
    });

    [Fact]
    public void FillingSpool_GetsAnEarlyBase_AndIsTrimmed() => Database.Run(async db =>
    {
        db.IsAudited = false;
        var first = db.Bases!.LastGood.Snapshot.Id;
        var files = db.World.Wal.Spools[db.Chain.Id].Files.Kept.Files;
        db.World.Wal.Room[db.Chain.NodeId] = 1 << 20;
        for (var i = 0; i < (65 << 20) / WalFormat.SegmentBytes; i++)
        {
            db.Postgres.Append(db.Server, WalFormat.Switch);
        }

        db.Skip(TimeSpan.FromMinutes(10));
        await db.World.PauseAsync(30);

        Assert.NotEqual(first, db.Bases.LastGood.Snapshot.Id);
        Assert.InRange(files.Count, 1, 20);
        Assert.Single(db.Point!.Ranges);
        await db.Auditor.ReplayRangesAsync();
    });

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void FullDisk_StopsTheReceiver_UntilThereIsRoomOrAnotherNode(bool isFreed) => Database.Run(async db =>
    {
        var chain = db.Chain;
        db.World.Wal.Room[chain.NodeId] = -1;
        await db.World.PauseAsync(65);
        Assert.Contains("too full", Assert.Single(db.Warnings).Cause);

        db.World.Wal.Room[chain.NodeId] = isFreed ? 1 << 30 : -1;
        await db.UntilStreamingAsync();
        Assert.Equal(isFreed, db.Chain.Id == chain.Id);
        await db.Auditor.ReplayRangesAsync();
    });

    [Fact]
    public void UnreachableTarget_LetsTheStreamGoOn_ButNoRestore() => Database.Run(async db =>
    {
        db.World.Target.IsFailing = true;
        await db.World.PauseAsync(320);
        Assert.True(db.Point!.IsStreaming);
        Assert.Contains("does not reach the backup target", Assert.Single(db.Warnings).Cause);

        var arrived = await db.LastArrivalAsync();
        await db.Operator.LoseAsync(db.Server);
        var command = $"backup restore --lost-node {db.Server}";
        Assert.Contains("the target does not answer", await RefusalOfAsync(db.Operator.BeginAsync(command)));

        db.World.Target.IsFailing = false;
        Assert.Equal(arrived, await db.Operator.RestoreAsync(command));
    });

    [Theory]
    [InlineData(BackupMode.Base)]
    [InlineData(BackupMode.Wal)]
    public void TargetThatLosesSnapshots_IsHealedByTheNextUpload(BackupMode lost) => Database.Run(async db =>
    {
        db.Auditor.DetectionSeconds = 310;
        db.World.Wal.Replays.Snapshots.RemoveAll(snapshot => snapshot.Mode == lost);
        await db.World.PauseAsync(330);

        Assert.True(db.Point!.IsStreaming);
        await db.Auditor.ReplayRangesAsync();
    });

    [Fact]
    public void LostSpool_OfADeadServer_IsNoLongerPromised_AndRefusesTheRestore() => Database.Run(async db =>
    {
        db.Auditor.DetectionSeconds = 310;
        await db.World.PauseAsync(70);
        var uploaded = db.World.Wal.Replays.Snapshots[^1].Wal.Until;
        await db.Operator.LoseAsync(db.Server);
        db.LoseSpool();
        await db.World.PauseAsync(300);

        Assert.Equal(uploaded, db.Point!.Time);
        Assert.Contains(
            "missing or damaged",
            await RefusalOfAsync(db.Operator.BeginAsync($"backup restore --lost-node {db.Server}")));
        var restored = await db.Operator.RestoreAsync(db.Operator.RemedyForLossOf(db.Server).Commands[0]);
        Assert.Equal(db.StateAt(uploaded.ToDateTimeOffset()), restored);
    });

    [Fact]
    public void LostSpool_IsNoLongerPromised_WhileTheTargetIsUnreachable() => Database.Run(async db =>
    {
        await db.World.PauseAsync(70);
        db.World.Target.IsFailing = true;
        db.LoseSpool();
        await db.World.PauseAsync(20);

        Assert.Equal(Assert.Single(db.Row!.Ranges).End, db.Point!.Time);
    });

    [Fact]
    public void Rollback_BehindABaseThatTheSpoolHasNotReached_EndsTheChain() => Database.Run(async db =>
    {
        var chainId = db.Chain.Id;
        var arrived = await db.LastArrivalAsync();
        db.World.Wal.IsStalled = true;
        await db.Shop.BackUpAsync();

        db.RollBack(arrived, commits: 40);
        db.World.Wal.IsStalled = false;
        await db.UntilStreamingAsync();

        await db.Auditor.ReplayRangesAsync();
        Assert.NotEqual(chainId, db.Chain.Id);
    });

    [Fact]
    public void DeletedRepository_IsReported_AlsoAfterANewBaseBackup() => Database.Run(async db =>
    {
        await db.World.PauseAsync(320);
        db.IsAudited = false;
        db.World.Wal.Replays.Snapshots.Clear();
        await db.Shop.BackUpAsync();
        await db.World.PauseAsync(320);

        Assert.Contains("the target has lost continuous backups", Assert.Single(db.Warnings).Cause);
    });
}
