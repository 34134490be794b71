using Google.Protobuf.WellKnownTypes;
using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Backups;
using SwarmOrleans.Control.Images;
using SwarmOrleans.Control.Objects;
using SwarmOrleans.Tests.Simulation.Restores;
using static SwarmOrleans.Tests.Simulation.Continuous.DatabaseOperator;

namespace SwarmOrleans.Tests.Simulation.Continuous;

/// <summary>What an operator does to a database with continuous backups.</summary>
public sealed class WalOperationTests
{
    [Fact]
    public void Before_IsExact_AlsoIntoAnotherVolume_AndCanBeUndone() => Database.Run(async db =>
    {
        var earlier = db.Head!.LastCommit;
        db.Commit();
        var mistake = db.Head.CommitTime!.Value;
        await db.Shop.BackUpAsync();
        db.HasClients = false;
        var last = db.Head.LastCommit;
        var chainId = db.Chain.Id;

        var copy = new RestoreFromBackupRequest { Volume = "copy", BackupOf = "db", Snapshot = "latest" };
        copy.NodeId = "w04";
        copy.Before = mistake.ToTimestamp();
        await db.Shop.RestoreAsync(copy);
        Assert.Equal(earlier, db.Postgres.HeadOn("w04", "copy")!.LastCommit);
        Assert.Equal(chainId, db.Row!.OpenChain()!.Id);

        Assert.Equal(earlier, await db.Operator.RestoreAsync($"backup restore shop --before {mistake:O}"));
        await db.UntilStreamingAsync(chainId);
        chainId = db.Chain.Id;
        await db.Shop.UndoAsync();
        Assert.Equal(last, db.Head.LastCommit);
        await db.UntilStreamingAsync(chainId);
        await db.Auditor.ReplayRangesAsync();
    });

    [Fact]
    public void PlainRestore_TakesTheDump_AndOnlyNewestTheWal() => Database.Run(async db =>
    {
        var dump = db.World.Wal.Replays.ContentOf(db.World.Target.SnapshotsIn("volumes/db")[^1]);
        db.HasClients = false;
        await db.World.PauseAsync(1);

        Assert.Equal(db.Head!.LastCommit, await db.Operator.RestoreAsync("backup restore shop --newest"));
        await db.UntilStreamingAsync();
        var chainId = db.Chain.Id;
        Assert.Equal(dump.LastCommit, await db.Operator.RestoreAsync("backup restore shop"));
        await db.UntilStreamingAsync(chainId);
    });

    [Theory]
    [InlineData("time")]
    [InlineData("volumes/db")]
    [InlineData(SimReplays.Repository)]
    public void LostNode_TakesTheTimeOrBackupThatIsNamed(string named) => Database.Run(async db =>
    {
        var time = db.Now.AddSeconds(-8);
        var backup = db.World.Target.SnapshotsIn(named).Find(snapshot => snapshot.Mode != BackupMode.Wal);
        var expected = backup is null ? db.StateAt(time) : db.World.Wal.Replays.ContentOf(backup).LastCommit;
        await db.Operator.LoseAsync(db.Server);

        var flag = backup is null ? $"--before {time:O}" : $"--backup {backup.Id[..8]}";
        Assert.Equal(expected, await db.Operator.RestoreAsync($"backup restore --lost-node {db.Server} {flag}"));
    });

    [Fact]
    public void ShownPoint_IsRestored_ThoughBackupsAreMadeAtThePrompt() => Database.Run(async db =>
    {
        var command = $"backup restore shop --before {db.Now:O}";
        Assert.Equal(db.StateAt(db.Now), await db.Operator.RestoreAsync(command, () => db.Shop.BackUpAsync()));
    });

    [Fact]
    public void MinorUpdate_Move_AndRestartsOfEachDaemon_LeaveOneRange() => Database.Run(async db =>
    {
        var chain = db.Chain;
        var third = db.World.Agents.Keys.Except([db.Server, chain.NodeId]).First();
        await db.Operator.DeployAsync(version: 2);
        await db.Operator.MoveAsync(third);
        foreach (var agent in db.World.Agents.Values)
        {
            agent.Crash();
            await db.World.PauseAsync(5);
            agent.Start();
            await db.UntilStreamingAsync();
        }

        db.World.Managers["m1"].Crash();
        await db.World.PauseAsync(5);
        db.World.Managers["m1"].Start();
        await db.UntilStreamingAsync();

        Assert.Equal((third, chain.Id), (db.Server, Assert.Single(db.Point!.Ranges).ChainId));
        var shown = await db.Shop.BeginAsync(new() { Project = Shop.Name, Newest = true, DryRun = true });
        Assert.Equal("good:2", WalCommands.Replay(db.Shop.View, "db", shown[0].Snapshot).Image.Image);
        await db.Auditor.ReplayRangesAsync();
    });

    [Fact]
    public void MoveToTheReceiver_GetsAnotherReceiver() => Database.Run(async db =>
    {
        var chain = db.Chain;
        await db.Operator.MoveAsync(chain.NodeId);
        await db.UntilStreamingAsync(chain.Id);

        Assert.Equal(2, db.Point!.Ranges.Count);
        await db.Auditor.ReplayRangesAsync();
    });

    [Fact]
    public void MajorVersion_EndsTheChain_WhoseImageStaysUntilItIsNotNeeded() => Database.Run(async db =>
    {
        var command = $"backup restore shop --before {db.Now.AddSeconds(-5):O}";
        var chainId = db.Chain.Id;
        db.Postgres.Major = 18;
        for (var version = 2; version < 25; version++)
        {
            await db.Operator.DeployAsync(version);
        }

        await db.UntilStreamingAsync(chainId);
        Assert.Contains("swarmctl service stop db", await RefusalOfAsync(db.Operator.BeginAsync(command)));
        await db.Operator.StopAsync();
        db.Auditor.RequireExact(await db.Operator.RestoreAsync(command), db.Shop.View.All<VolumeRestore>()
            .Single().Snapshot.Time.ToDateTimeOffset());
        Assert.True(new ImageUses(db.Shop.View).Includes("good:1"));

        db.Skip(TimeSpan.FromDays(8));
        await db.World.PauseAsync(60);
        Assert.True(new ImageUses(db.Shop.View).Includes("good:1"));

        await db.Shop.UndoAsync();
        db.Skip(TimeSpan.FromHours(1));
        await db.World.PauseAsync(10);
        Assert.False(new ImageUses(db.Shop.View).Includes("good:1"));
    });

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void RetiredReceiver_LeavesOnlyAfterItsUpload(bool isStopped) => Database.Run(async db =>
    {
        var chain = db.Chain;
        var time = db.Now.AddSeconds(-5);
        if (isStopped)
        {
            await db.Operator.StopAsync();
        }

        db.World.Target.IsFailing = true;
        await db.Operator.RetireAsync(chain.NodeId);
        await db.World.PauseAsync(30);
        Assert.Contains("WAL", db.Shop.View.Find<Node>(chain.NodeId)!.Retirement.Note);
        db.World.Target.IsFailing = false;
        await db.Shop.UntilAsync("it can leave", () => db.Shop.View.Find<Node>(chain.NodeId)!.Retirement.CanLeave);
        await db.Operator.LoseAsync(chain.NodeId);

        Assert.DoesNotContain(chain.Id, db.World.Wal.Spools.Keys);
        Assert.Equal(db.StateAt(time), await db.Operator.RestoreAsync($"backup restore shop --before {time:O}"));
    });

    [Fact]
    public void Disable_LeavesNothing_AndTheSameTargetHasItsRangeAgain() => Database.Run(async db =>
    {
        await db.World.PauseAsync(300);
        await db.Shop.Get<BackupWrites>().DisableAsync(CancellationToken.None);
        await db.World.PauseAsync(10);

        Assert.Null(db.Row);
        Assert.Empty(db.World.Wal.Spools);
        Assert.Equal(SimPostgres.UsersKeepSize, db.Postgres.KeepSize);

        await db.Operator.EnableAsync(settings => settings.Continuous = true);
        await db.World.PauseAsync(30);
        Assert.Equal(2, db.Point!.Ranges.Count);
        await db.Auditor.ReplayRangesAsync();
    });

    [Fact]
    public void AnotherTarget_GetsANewChain_AndNoRangeOfTheFormer() => Database.Run(async db =>
    {
        var chainId = db.Chain.Id;
        await db.Operator.EnableAsync(_ => { }, "/other");
        await db.UntilStreamingAsync(chainId);
        await db.Shop.UntilBackedUpAsync();

        Assert.Equal(Assert.Single(db.World.Wal.Spools).Key, Assert.Single(db.Point!.Ranges).ChainId);
        await db.Auditor.ReplayRangesAsync();
    });

    [Fact]
    public void Label_OptsOutAndIn_AndTheLastRangeExpires() => Database.Run(async db =>
    {
        Assert.Contains("must be true or false", await RefusalOfAsync(db.Operator.DeployAsync(label: "maybe")));
        await db.Operator.DeployAsync(label: "false");
        await db.World.PauseAsync(15);
        Assert.Equal(SimPostgres.UsersKeepSize, db.Postgres.KeepSize);
        Assert.Empty(db.World.Wal.Spools);
        Assert.False(Assert.Single(db.Point!.Ranges).IsOpen);
        await db.Auditor.ReplayRangesAsync();

        db.Skip(TimeSpan.FromDays(8));
        await db.World.PauseAsync(30);
        Assert.Null(db.Row);
        Assert.Empty(db.World.Wal.Replays.Snapshots);

        await db.Operator.EnableAsync(settings => settings.Continuous = false);
        await db.Operator.DeployAsync(label: "true");
        await db.UntilStreamingAsync();
    });

    [Fact]
    public void RefusedServer_KeepsItsDumps_AndStreamsOnceTheCauseIsGone() => Database.Run(async db =>
    {
        var chainId = db.Chain.Id;
        db.Postgres.Refusal = "the server has wal_level=minimal";
        db.CrashServer();
        await db.World.PauseAsync(30);
        await db.Shop.BackUpAsync();

        Assert.Contains(db.Postgres.Refusal, Assert.Single(db.Warnings).Cause);
        Assert.Equal(SimPostgres.UsersKeepSize, db.Postgres.KeepSize);
        Assert.Equal(db.World.Target.SnapshotsIn("volumes/db")[1].Time, db.Point!.Time);

        db.Postgres.Refusal = "";
        await db.UntilStreamingAsync(chainId);
    });

    [Fact]
    public void OnlyMachine_IsPromisedItsUploads() => Database.Run(agents: 1, story: async db =>
    {
        await db.World.PauseAsync(370);

        Assert.False(db.Point!.IsStreaming);
        Assert.Equal(db.World.Wal.Replays.Snapshots[^1].Wal.Until, db.Point.Time);
        await db.Auditor.ReplayRangesAsync();
    });
}
