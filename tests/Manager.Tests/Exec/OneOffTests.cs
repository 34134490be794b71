using Microsoft.Extensions.Time.Testing;
using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Calls;
using SwarmOrleans.Control.Exec;
using SwarmOrleans.Tests.Unit.Silo.LocalVolumes;

namespace SwarmOrleans.Tests.Unit.Control;

public sealed class OneOffTests
{
    private readonly ClaimWorld _world = new();

    [Theory]
    [InlineData("data", 3ul)]
    [InlineData("data", 0ul)]
    [InlineData("data-{{.Service.ID}}-{{.Task.Slot}}", 0ul)]
    public async Task OneOff_RunsWithItsSlotsVolume_MakesNoClaim_AndWarnsIfItIsInUse(string volume, ulong replicas)
    {
        await _world.DeployAsync(ClaimWorld.Spec("db", volume, replicas: 3));
        var node = _world.Tasks("db")[1].NodeId;
        await _world.UpdateAsync("db", s => s.Replicated.Replicas = replicas);
        var claims = _world.View.All<VolumeClaim>().ToList();

        var task = await RunAsync("2");

        Assert.Equal((node, (int)replicas), (task.NodeId, _world.Tasks("db").Count));
        Assert.Equal(claims, _world.View.All<VolumeClaim>());
        Assert.Equal(replicas > 0, OneOffPlanner.SharingWarnings(_world.View, task).Any());
    }

    [Fact]
    public async Task NewVolume_IsNotClaimed_AndNodesThatDisableExecAreAvoided()
    {
        await _world.DeployAsync(ClaimWorld.Spec("db", "data", replicas: 0));
        var nodes = _world.View.All<Node>().Select(n => n.Id).Order().ToList();
        foreach (var id in nodes.SkipLast(1))
        {
            await _world.ChangeNodeAsync(id, n => ProtocolLevels.Advertise(n.Description, allowsExec: false));
        }

        Assert.Equal(nodes[^1], (await RunAsync(null)).NodeId);
        Assert.Empty(_world.View.All<VolumeClaim>());
    }

    [Fact]
    public void OneOff_HasNothingThatAttractsTraffic()
    {
        var spec = ClaimWorld.Spec("web", "");
        spec.Task.Networks.Add(new NetworkAttachmentConfig { Target = "front", Aliases = { "www" }, Addresses = { "10.0.0.9" } });
        (spec.Task.Container.Hostname, spec.Task.Container.Labels["proxy.host"], spec.Endpoint) = ("www", "www", new() { Ports = { new PortConfig { TargetPort = 80 } } });

        var task = OneOffPlanner.Plan(_world.View, new Service { Id = "s", Spec = spec }, null, new ExecSpec(), "t");

        Assert.Equal(("", "front"), (task.ServiceId, task.Spec.Networks.Single().Target));
        Assert.DoesNotMatch("www|10.0.0.9|targetPort", task.ToString());
    }

    [Fact]
    public async Task Target_IsAServiceASlotANodeOrATask()
    {
        await _world.DeployAsync(ClaimWorld.Spec("web", "", replicas: 2));
        var (first, second) = (_world.Tasks("web")[0], _world.Tasks("web")[1]);

        Assert.Equal(first.Id, ExecTargets.TaskOf(_world.View, "web").Id);
        Assert.All(["web.2", $"web.{second.NodeId}", $"web.2.{second.Id}", second.Id, second.Id[..8]], target => Assert.Equal(second.Id, ExecTargets.TaskOf(_world.View, target).Id));
        Assert.All(["web.3", "web.", "other", ".", second.Id[..2]], target => Assert.Throws<UseCaseException>(() => ExecTargets.TaskOf(_world.View, target)));

        await _world.ChangeNodeAsync(first.NodeId, n => n.Description.IsEngine = true);
        Assert.Contains(
            "stock Docker engine",
            Assert.Throws<UseCaseException>(() => ExecTargets.RequireSupport(_world.View, first.NodeId)).Message,
            StringComparison.Ordinal);
    }

    private async Task<SwarmTask> RunAsync(string? slot)
    {
        await new OneOffTasks(_world.Store, new FakeTimeProvider()).CreateAsync(OneOffPlanner.Plan(_world.View, _world.Service("db"), slot, new ExecSpec(), "one-off"));
        await _world.SettleAsync();
        return _world.View.Find<SwarmTask>("one-off")!;
    }
}
