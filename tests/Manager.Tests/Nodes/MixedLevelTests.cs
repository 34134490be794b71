using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Calls;
using SwarmOrleans.Control.Nodes;
using SwarmOrleans.Orchestration.Objects;
using SwarmOrleans.Tests.Unit.Silo.LocalVolumes;

namespace SwarmOrleans.Tests.Unit.Silo.Levels;

/// <summary>A swarm in the middle of an upgrade. A terminal stands for a setting of the new level.</summary>
public sealed class MixedLevelTests
{
    private readonly ClaimWorld _world = new();

    [Fact]
    public async Task EarlierManager_BlocksOnlyTheNewSetting()
    {
        UseNewSetting();
        await _world.DeployAsync(ClaimWorld.Spec("web", ""));
        await _world.ChangeNodeAsync("a", node => node.Role = NodeRole.Manager);

        var refusal = await Assert.ThrowsAsync<UseCaseException>(() => _world.UpdateAsync("web", Raise));

        Assert.Matches("cannot use terminals while .*: a; finish the upgrade", refusal.Message);
        await _world.UpdateAsync("web", spec => spec.Replicated.Replicas = 3);
        Assert.Equal("abc", string.Concat(_world.NodesOf("web").Order()));
        await UpgradeAsync("a", "b", "c");
        await _world.UpdateAsync("web", Raise);
        Assert.All(_world.Tasks("web"), task => Assert.True(task.Spec.Container.Tty));
    }

    [Fact]
    public async Task ServiceOfTheNewLevel_IsScaledAndRolledBack_BesideAnEarlierManager()
    {
        UseNewSetting();
        await UpgradeAsync("b");
        await _world.DeployAsync(Raised(ClaimWorld.Spec("web", "")));
        await _world.ChangeNodeAsync("a", node => node.Role = NodeRole.Manager);
        await _world.UpdateAsync("web", spec => spec.Replicated.Replicas = 2);
        await _world.UpdateAsync("web", spec => spec.Task.Container.Tty = false);

        var service = _world.Service("web");
        await _world.Services.UpdateAsync(
            service.Id,
            service.Meta.Version,
            service.Spec,
            UpdateServiceRequest.Types.Rollback.Previous,
            TestContext.Current.CancellationToken);
        await _world.SettleAsync();

        Assert.True(_world.Service("web").Spec.Task.Container.Tty);
        Assert.Equal("bb", _world.NodesOf("web"));
    }

    [Fact]
    public async Task EarlierWorker_GetsNoSpecOfTheNewLevel_UntilItIsUpgraded()
    {
        UseNewSetting();
        await _world.DeployAsync(Raised(ClaimWorld.Spec("web", "", replicas: 2)));
        Assert.Equal("--", _world.NodesOf("web"));
        Assert.Contains("unsupported service setting", _world.Explain("web"), StringComparison.Ordinal);

        await UpgradeAsync("c");

        Assert.Equal("cc", _world.NodesOf("web"));
    }

    [Fact]
    public async Task EarlierWorker_KeepsItsGlobalTask_UntilItIsUpgraded()
    {
        UseNewSetting();
        await UpgradeAsync("a", "b");
        await _world.DeployAsync(new ServiceSpec(ClaimWorld.Spec("agent", "")) { Global = new() });
        var kept = _world.Tasks("agent")[2].Id;

        await _world.UpdateAsync("agent", Raise);

        Assert.Equal([true, true, false], _world.Tasks("agent").Select(task => task.Spec.Container.Tty));
        Assert.Equal((kept, TaskState.Running), (_world.Tasks("agent")[2].Id, _world.Tasks("agent")[2].Observed()));
        await UpgradeAsync("c");
        Assert.Equal([true, true, true], _world.Tasks("agent").Select(task => task.Spec.Container.Tty));
    }

    [Fact]
    public async Task DataOnAnEarlierWorker_RefusesTheChange_BeforeAnythingStops()
    {
        UseNewSetting();
        await _world.DeployAsync(ClaimWorld.Spec("db", "data"));
        var task = Assert.Single(_world.Tasks("db"));
        await UpgradeAsync([.. ((string[])["a", "b", "c"]).Except([task.NodeId])]);

        var refusal = await Assert.ThrowsAsync<UseCaseException>(() => _world.UpdateAsync("db", Raise));

        Assert.Contains($"data in data is on {task.NodeId}, which runs the earlier version", refusal.Message);
        await _world.SettleAsync();
        Assert.Equal(task, Assert.Single(_world.Tasks("db")));
    }

    [Fact]
    public async Task EarlierWorkerThatIsDown_HoldsNothingElseUp()
    {
        UseNewSetting();
        await UpgradeAsync("a", "b");
        await _world.DeployAsync(ClaimWorld.Spec("web", "", replicas: 3));
        await _world.SetNodeAsync("c", NodeStatus.Types.State.Down);

        await _world.UpdateAsync("web", Raise);

        Assert.Equal(3, _world.Tasks("web").Count(task => task.Spec.Container.Tty && task.IsServing()));
    }

    [Fact]
    public async Task EarlierWorker_CanBecomeAManager_UntilAServiceHasTheNewLevel()
    {
        UseNewSetting();
        var earlier = _world.View.Find<Node>("a")!.Description;
        await _world.DeployAsync(ClaimWorld.Spec("web", ""));
        Assert.Null(PromotionRules.Refusal(_world.View, earlier));
        Assert.Contains(OldVersions.Daemon, PromotionRules.Refusal(_world.View, new NodeDescription()));

        await _world.DeployAsync(Raised(ClaimWorld.Spec("shell", "")));

        Assert.Contains("terminals, which service shell uses", PromotionRules.Refusal(_world.View, earlier));
    }

    private static void UseNewSetting() => SpecLevels.TestSetting.Value =
        new(ProtocolLevels.Current, "terminals", spec => spec.Task?.Container?.Tty == true);

    private static void Raise(ServiceSpec spec) => spec.Task.Container.Tty = true;

    private static ServiceSpec Raised(ServiceSpec spec)
    {
        Raise(spec);
        return spec;
    }

    private async Task UpgradeAsync(params string[] nodes)
    {
        foreach (var id in nodes)
        {
            await _world.ChangeNodeAsync(id, node => ProtocolLevels.Advertise(node.Description, allowsExec: true));
        }
    }
}
