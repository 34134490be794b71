using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Volumes;
using SwarmOrleans.Tests.Unit.Silo.LocalVolumes;
using State = SwarmOrleans.Contracts.NodeStatus.Types.State;

namespace SwarmOrleans.Tests.Unit.Remedies;

public sealed class VolumeRemedyTests : RemedyTest
{
    [Fact]
    public async Task BelowReplicas_OnADeadMachine_OffersItsStart_ThenTheBackup_ThenNothing()
    {
        var world = await StartAsync(VolumeAffinity.Require);
        var snapshot = new BackupSnapshot { Id = "0123456789", Time = new() { Seconds = 3600 } };
        Create(new BackupTarget { Id = BackupTarget.RowId });
        Create(new BackupRecord { Id = "volumes/data/db.1", LastGood = new() { Snapshot = snapshot } });
        SetState("a", State.Down);
        await PassAsync(5);
        var request = new LocalVolumeRequest { Volume = "data", NodeId = "b", FromNodeId = "a" };
        world.Swarm.Answers["b"] = new NodeVolumes { FreeBytes = 1 << 30 };
        await world.Swarm.Operations.CheckAsync(VolumeOperation.Types.Type.Restore, request, Stop);
        Assert.Matches(
            "^CRITICAL node a, .*this affects service db\n  Remedy: .*\n  Or: .*--lost-node a.*\n  CRITICAL service db",
            Status());
        Assert.DoesNotMatch("volume move|node rm|NODE", Status() + world.Swarm.Explain("db"));

        var problem = await RemedyAsync("start or reconnect a", () => SetState("a", State.Ready));

        Assert.Equal("node-down/a", problem.CausedBy);
        Assert.Equal(
            ["", "what was written since 1970-01-01 01:00:00Z", "all data in data"],
            problem.Remedies.Select(remedy => remedy.DataLoss));
        Assert.Equal(["swarmctl backup restore --lost-node a"], problem.Remedies[1].Commands);
    }

    [Fact]
    public async Task BelowReplicas_OnAMachineThatHasRejoined_OffersItsCopyBeforeARestore()
    {
        var world = await StartAsync(VolumeAffinity.Require);
        var snapshot = new BackupSnapshot { Id = "0123456789", Time = new() { Seconds = 3600 } };
        Create(new BackupTarget { Id = BackupTarget.RowId });
        Create(new BackupRecord { Id = "volumes/data/db.1", LastGood = new() { Snapshot = snapshot } });
        Change<Node>("c", node => node.Description.Hostname = "a");
        await world.Swarm.ReportAsync("c", "data");
        SetState("a", State.Down);

        await PassAsync(5);

        Assert.Matches("(?s)volume claim.*nothing if that is the same disk.*--lost-node", Status());
        Assert.DoesNotMatch("(?s)--lost-node.*volume claim", Status());
        await RemedyAsync("use the copy on a", choice: 1);
    }

    [Theory]
    [InlineData(1, "use the copy on c")]
    [InlineData(2, "start empty, or on another node's copy")]
    public async Task BelowReplicas_OnADeadMachine_AlsoEndsWithoutIt(int choice, string text)
    {
        var world = await StartAsync(VolumeAffinity.Require);
        await world.Swarm.ReportAsync("c", "data");
        SetState("a", State.Down);

        await RemedyAsync(text, choice: choice);
    }

    [Theory]
    [InlineData(0, "let a run tasks again")]
    [InlineData(1, "move the data")]
    public async Task BelowReplicas_OnADrainedNode_LosesNothing(int choice, string text)
    {
        var world = await StartAsync(VolumeAffinity.Require);
        world.Swarm.Answers["b"] = new NodeVolumes { FreeBytes = 1 << 30 };
        await world.Swarm.DrainAsync("a");

        var problem = await RemedyAsync(text, choice: choice);

        Assert.All(problem.Remedies, remedy => Assert.Empty(remedy.DataLoss));
    }

    [Fact]
    public async Task VolumeFault_EndsWhenItsDiskIsBack()
    {
        var world = await StartAsync(VolumeAffinity.Require);
        world.Disks.Remove("a", out var data);
        await world.ReportAsync("a");

        await RemedyAsync("if the data of data still exists, mount its disk on a", () =>
        {
            world.Disks["a"] = data;
            return world.ReportAsync("a");
        });
    }

    [Theory]
    [InlineData(0, "use the copy on a")]
    [InlineData(1, "use the copy on ")]
    public async Task VolumeWarning_AfterAStartElsewhere_EndsWithEitherCopy(int choice, string text)
    {
        var world = await StartAsync(VolumeAffinity.Prefer);
        await world.Swarm.SetNodeAsync("a", State.Down);
        await world.AdmitAsync();
        await world.Swarm.SetNodeAsync("a", State.Ready);

        await RemedyAsync(text, choice: choice);

        Assert.Equal(choice == 0, world.Swarm.NodesOf("db") == "a");
    }

    [Fact]
    public async Task VolumeWarning_OfOneReplica_NeverTakesTheCopyOfAnother()
    {
        var swarm = await LeaveDataBehindAsync("data");
        var moved = swarm.NodesOf("db");
        var id = VolumeClaim.IdOf("db", 2, "data");
        Create(new VolumeClaim { Id = id, Service = "db", Slot = 2, Volume = "data", NodeId = "a" });

        await RemedyAsync($"use the copy on {moved}");

        Assert.Equal("a", View.Find<VolumeClaim>(id)!.NodeId);
    }

    [Fact]
    public async Task VolumeWarning_OfTwoVolumes_TakesBothBack()
    {
        var swarm = await LeaveDataBehindAsync("data", "logs");

        await RemedyAsync("use the copy on a");

        Assert.Equal("a", swarm.NodesOf("db"));
    }

    [Theory]
    [InlineData(DiskWorld.Bind, 0, "mount /mnt on a")]
    [InlineData(DiskWorld.Bind, 1, "start empty")]
    [InlineData(DiskWorld.Device, 1, "start empty")]
    public async Task VolumeFault_OfAnUnmountedDisk_EndsWithTheDiskOrWithout(string volume, int choice, string text)
    {
        var world = new DiskWorld(volume);
        WithVolumes = world.Swarm;
        EachSecond = CompleteOperationsAsync;
        await world.DeployAsync();
        await world.AdmitAsync();
        world.Source = DiskWorld.Unmounted;
        await world.ReportAsync();

        world.Source = choice == 0 ? DiskWorld.Mounted : DiskWorld.Unmounted;
        await RemedyAsync(text, world.ReportAsync, choice);
    }

    [Fact]
    public async Task NestedVolume_EndsWithAMountAtItsPath()
    {
        var swarm = (await StartAsync(VolumeAffinity.Require)).Swarm;
        Change<SwarmTask>(swarm.Tasks("db")[0].Id, task => task.Status.NestedVolumes.Add("/m0/data"));
        var mount = new Mount { Type = Mount.Types.Type.Volume, Source = "own", Target = "/m0/data" };

        var problem = await RemedyAsync(
            "copy the data", () => swarm.UpdateAsync("db", spec => spec.Task.Container.Mounts.Add(mount)));

        Assert.Contains("declares /m0/data as a volume, so that data is not in volume data", problem.Cause);
    }

    private async Task<ClaimWorld> LeaveDataBehindAsync(params string[] volumes)
    {
        var swarm = new ClaimWorld();
        WithVolumes = swarm;
        EachSecond = CompleteOperationsAsync;
        await swarm.ReportAsync("a", volumes);
        await swarm.DeployAsync(ClaimWorld.Spec("db", string.Join(' ', volumes), affinity: VolumeAffinity.Prefer));
        await swarm.SetNodeAsync("a", State.Down);
        await swarm.ReportAsync(swarm.NodesOf("db"), volumes);
        await swarm.SetNodeAsync("a", State.Ready);
        return swarm;
    }

    private async Task<GuardWorld> StartAsync(VolumeAffinity affinity)
    {
        var world = await GuardWorld.StartAsync(affinity);
        WithVolumes = world.Swarm;
        EachSecond = CompleteOperationsAsync;
        return world;
    }

    private Task CompleteOperationsAsync()
    {
        foreach (var operation in View.LocalVolumes.ActiveOperations)
        {
            Commit(OperationWrites.Complete(View, operation));
            Change<VolumeOperation>(operation.Id, row => row.Phase = VolumeOperation.Types.Phase.Done);
        }

        return Task.CompletedTask;
    }
}
