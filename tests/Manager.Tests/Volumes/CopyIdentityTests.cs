using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Calls;
using SwarmOrleans.Control.Nodes;
using SwarmOrleans.Control.Volumes;
using SwarmOrleans.Store;
using OperationType = SwarmOrleans.Contracts.VolumeOperation.Types.Type;

namespace SwarmOrleans.Tests.Unit.Silo.LocalVolumes;

/// <summary>A claimed volume that has vanished, was recreated or was rolled back is not the data (VOL-11).</summary>
public sealed class CopyIdentityTests
{
    private static CancellationToken Token => TestContext.Current.CancellationToken;

    public static TheoryData<string, string> Losses => new()
    {
        { "deleted", "volume data on a is missing" },
        { "recreated", "volume data on a was recreated" },
        { "rolled back", "volume data on a is an older copy: generation 1, not 2" },
    };

    [Theory]
    [MemberData(nameof(Losses))]
    public async Task Require_Waits_UntilTheDataIsBack(string loss, string problem)
    {
        var world = await GuardWorld.StartAsync(VolumeAffinity.Require);
        var data = await LoseAsync(world, loss);

        var reason = await world.RestartAsync();
        Assert.StartsWith($"waiting for its data: {problem}", reason, StringComparison.Ordinal);
        Assert.Contains("swarmctl volume claim data --node", reason, StringComparison.Ordinal);
        Assert.StartsWith(problem, LocalVolumeQueries.List(world.View).Single().Problem, StringComparison.Ordinal);
        Assert.StartsWith(problem, world.Symptoms.Single().Cause, StringComparison.Ordinal);

        world.Disks["a"] = data;
        Assert.Equal("a", await world.AdmitAsync());
        Assert.Empty(world.Symptoms);
    }

    [Theory]
    [MemberData(nameof(Losses))]
    public async Task Prefer_Starts_AndWarnsUntilTheCopyIsClaimed(string loss, string problem)
    {
        var world = await GuardWorld.StartAsync(VolumeAffinity.Prefer);
        await LoseAsync(world, loss);

        Assert.StartsWith($"a; {problem}", await world.RestartAsync(), StringComparison.Ordinal);
        Assert.StartsWith(problem, LocalVolumeQueries.List(world.View).Single().Note, StringComparison.Ordinal);
        Assert.StartsWith($"a; {problem}", await world.RestartAsync(), StringComparison.Ordinal);

        await world.OperateAsync(VolumeOperation.Types.Type.Claim, "a");
        Assert.Equal("a", await world.RestartAsync());
    }

    [Fact]
    public async Task Prefer_WarnsEveryServiceThatMountsTheVolume()
    {
        var world = await GuardWorld.StartAsync(VolumeAffinity.Prefer);
        await world.Swarm.DeployAsync(ClaimWorld.Spec("sidecar", GuardWorld.Data));
        await LoseAsync(world, "deleted");

        Assert.Contains("is missing", await world.RestartAsync("sidecar"), StringComparison.Ordinal);
        Assert.Contains("is missing", await world.RestartAsync(), StringComparison.Ordinal);
    }

    [Fact]
    public async Task ServiceThatOnlyPrefersTheData_DoesNotAcceptItsLoss_ForOneThatRequiresIt()
    {
        var world = await GuardWorld.StartAsync(VolumeAffinity.Require);
        await world.Swarm.DeployAsync(ClaimWorld.Preferring("backup", GuardWorld.Data));
        await LoseAsync(world, "deleted");

        Assert.StartsWith(
            "a; volume data on a is missing", await world.RestartAsync("backup"), StringComparison.Ordinal);
        Assert.Contains("was recreated", await world.RestartAsync(), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Release_LetsTheHeldTaskStartEmpty_WithAClaim()
    {
        var world = await GuardWorld.StartAsync(VolumeAffinity.Require);
        await LoseAsync(world, "deleted");
        var held = world.Swarm.Tasks("db")[0].Clone();
        held.Status.WaitsForVolume = true;
        world.Swarm.Commit(new StoreTransaction().Update(held));

        await world.Swarm.Catalog.ReleaseAsync(new LocalVolumeRequest { Volume = GuardWorld.Data }, Token);

        Assert.Equal("a", await world.AdmitAsync());
        Assert.Equal("a=Claimed", world.Swarm.Copies(GuardWorld.Data));
    }

    [Theory]
    [InlineData("recreated", OperationType.Claim)]
    [InlineData("rolled back", OperationType.Claim)]
    [InlineData("deleted", OperationType.Restore)]
    public async Task ClaimAndRestore_EndTheWait(string loss, OperationType remedy)
    {
        var world = await GuardWorld.StartAsync(VolumeAffinity.Require);
        await LoseAsync(world, loss);

        await world.OperateAsync(remedy, "a");

        Assert.Equal("a", await world.AdmitAsync());
    }

    [Theory]
    [InlineData("deleted", OperationType.Claim, "a", "swarmctl volume release")]
    [InlineData("recreated", OperationType.Move, "b", "swarmctl volume claim")]
    public async Task OperationThatWouldHideTheLoss_IsRefused(
        string loss, OperationType type, string target, string remedy)
    {
        var world = await GuardWorld.StartAsync(VolumeAffinity.Require);
        await LoseAsync(world, loss);

        var refusal = await Assert.ThrowsAsync<UseCaseException>(() => world.OperateAsync(type, target));

        Assert.Contains(remedy, refusal.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task VolumeOfARemovedService_MayBeReplaced()
    {
        var world = await GuardWorld.StartAsync(VolumeAffinity.Require);
        await world.Swarm.Services.RemoveAsync(world.Swarm.Service("db").Id, Token);
        await world.Swarm.SettleAsync();
        world.Disks["a"] = null;
        await world.ReportAsync("a");

        await world.Swarm.DeployAsync(ClaimWorld.Spec("db", GuardWorld.Data, affinity: VolumeAffinity.Require));

        Assert.Equal("a", await world.AdmitAsync());
    }

    [Fact]
    public async Task ClaimedVolumeOfAnEarlierRelease_GetsItsIdentity_WithTheFirstReport()
    {
        var world = new GuardWorld();
        await world.Swarm.DeployAsync(ClaimWorld.Spec("db", GuardWorld.Data, affinity: VolumeAffinity.Require));
        await world.Swarm.ReportAsync("a", GuardWorld.Data);
        world.Disks["a"] = null;
        world.Disks["b"] = null;

        await world.ReportAsync("a", "b");

        Assert.NotNull(world.Disks["a"]);
        Assert.Equal(world.Disks["a"], world.View.LocalVolumes.Copy("a", GuardWorld.Data)!.Expected);
        Assert.Null(world.Disks["b"]);
        Assert.Equal("a", await world.RestartAsync());
    }

    [Fact]
    public async Task TaskThatShouldNotRun_OrIsAnotherNodes_IsNotAdmitted()
    {
        var world = await GuardWorld.StartAsync(VolumeAffinity.Prefer);
        var admissions = new VolumeAdmissions(world.Swarm.Store);
        var request = new AdmitTaskRequest { TaskId = world.Swarm.Tasks("db")[0].Id };
        Assert.NotEmpty((await admissions.AdmitAsync("b", request, Token)).WaitReason);

        await world.Swarm.Services.RemoveAsync(world.Swarm.Service("db").Id, Token);
        Assert.NotEmpty((await admissions.AdmitAsync("a", request, Token)).WaitReason);
    }

    // Returns the identity that the right data has.
    private static async Task<CopyIdentity?> LoseAsync(GuardWorld world, string loss)
    {
        var older = world.Disks["a"];
        await world.RestartAsync();
        world.Disks.Remove("a", out var data);
        if (loss != "deleted")
        {
            world.Disks["a"] = loss == "recreated" ? null : older;
        }

        await world.ReportAsync("a");
        return data;
    }
}
