using SwarmOrleans.Contracts;
using SwarmOrleans.Store;
using static SwarmOrleans.Tests.Unit.Releases.ReleaseWorld;
using Order = SwarmOrleans.Contracts.UpdateConfig.Types.UpdateOrder;
using Outcome = SwarmOrleans.Contracts.Release.Types.Outcome;

namespace SwarmOrleans.Tests.Unit.Releases;

public sealed class SafeDefaultsTests
{
    private readonly ReleaseWorld _world = new();

    private UpdateConfig Update => _world.Service("web").Spec.Update;

    [Theory]
    [InlineData("nothing", "updates start-first, because it has a route")]
    [InlineData("read-only volume", "updates start-first, because it has a route")]
    [InlineData("volume", "updates stop-first, because it has a writable volume at /data")]
    [InlineData("anonymous volume", "updates stop-first, because it has a writable volume at /data")]
    [InlineData("bind mount", "updates stop-first, because it has a writable volume at /data")]
    [InlineData("host port", "updates stop-first, because it has a host port")]
    [InlineData("container_name", "updates stop-first, because it has a container_name")]
    [InlineData("hostname", "updates stop-first, because it has a hostname")]
    [InlineData("update_config", "updates stop-first, as its update_config says")]
    public async Task Order_FollowsFromWhatTasksCannotShare(string setting, string note)
    {
        var deployed = await _world.StartAsync(With(setting));
        Assert.StartsWith(note, Assert.Single(deployed.Changes).Note, StringComparison.Ordinal);
        Assert.Equal(note.Contains("start-first", StringComparison.Ordinal), Update.Order == Order.StartFirst);
        Assert.Equal(setting != "update_config", Update.FailureAction == UpdateConfig.Types.FailureAction.Rollback);
        Assert.Equal(5, Update.Monitor.Seconds);
    }

    [Fact]
    public async Task ServiceWithoutARoute_KeepsDockersDefaults()
    {
        await _world.StartAsync(Spec("web", "good:1"));
        Assert.Null(Update);
    }

    [Fact]
    public async Task VolumeOfTheImage_KeepsStopFirst()
    {
        await _world.StartAsync(Routed("deaf:1"));
        await _world.PassAsync(1);
        var task = Assert.Single(_world.View.All<SwarmTask>()).Clone();
        task.Status.State = TaskState.Preparing;
        task.Status.Container = new ContainerStatus { ImageVolumes = new ImageVolumes { Targets = { "/data" } } };
        _world.Commit(new StoreTransaction().Update(task));
        await _world.PassAsync(1);
        Assert.Equal(Order.StopFirst, Update.Order);

        var deployed = await _world.StartAsync(Routed("good:2"));
        Assert.Equal("updates stop-first, because it has a writable volume at /data", deployed.Changes[0].Note);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task UpdateThatAddsAVolume_ChangesTheDefaultOrder(bool isDockerApi)
    {
        await _world.DeployAsync(Routed("good:1"));
        var mount = With("volume").Task.Container.Mounts[0];
        await _world.UpdateAsync("web", spec => spec.Task.Container.Mounts.Add(mount), isDockerApi);
        Assert.Equal(Order.StopFirst, Update.Order);
    }

    [Theory]
    [InlineData("shop.internal:81", true)]
    [InlineData("store.internal:80", false)]
    public async Task NewRoutedPort_IsTriedOnANewTask(string route, bool isReplaced)
    {
        await _world.DeployAsync(Routed("good:1"));
        var old = _world.Serving("web").Single().Id;
        var spec = Routed("good:1");
        spec.Annotations.Labels["swarmorleans.route"] = route;
        await _world.DeployAsync(spec);
        Assert.Equal(isReplaced, _world.Serving("web").Single().Id != old);
        Assert.Null((await _world.StartAsync(spec)).Release);
    }

    [Fact]
    public async Task OrderThatAnUpdateSets_Stays()
    {
        await _world.DeployAsync(Routed("good:1"));
        await _world.UpdateAsync("web", spec => spec.Update.Order = Order.StopFirst);
        await _world.UpdateAsync("web", spec => spec.Task.Container.Image = "good:2");
        Assert.Equal(Order.StopFirst, Update.Order);
    }

    [Fact]
    public async Task ServiceOfAnEarlierVersion_KeepsItsOrderAndFailureAction()
    {
        await _world.DeployAsync(Routed("good:1"));
        var stored = _world.Service("web").Clone();
        stored.HasSafeDefaults = false;
        stored.Spec.Update = null;
        stored.Spec.Rollback = null;
        _world.Commit(new StoreTransaction().Update(stored));

        var deployed = await _world.StartAsync(Routed("good:2"));
        Assert.Equal((Order.StopFirst, UpdateConfig.Types.FailureAction.Pause), (Update.Order, Update.FailureAction));
        Assert.Contains(
            "set \"order: start-first\" and \"failure_action: rollback\"",
            deployed.Changes[0].Note,
            StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(700, 0)]
    [InlineData(0, 1)]
    public async Task WithoutRoomForASecondTask_ItFallsBackToStopFirst(int megabytes, int maxPerNode)
    {
        await _world.DeployAsync(Reserving("good:1", megabytes, maxPerNode));
        var release = await _world.DeployAsync(Reserving("good:2", megabytes, maxPerNode));
        Assert.Equal((Outcome.Succeeded, "good:2"), (release.Outcome, _world.Images("web")));
        Assert.EndsWith("falls back to stop-first", release.Services[0].Warning, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(2000, "node.hostname==a")]
    [InlineData(700, "node.hostname==elsewhere")]
    public async Task SpecThatFitsNowhere_StopsNothing(int megabytes, string constraint)
    {
        await _world.DeployAsync(Reserving("good:1", 700, 0));
        _world.FewestServing = int.MaxValue;
        var spec = Reserving("good:2", megabytes, 0);
        spec.Task.Placement.Constraints.Add(constraint);
        var release = await _world.DeployAsync(spec);
        Assert.Equal((Outcome.RolledBack, 1), (release.Outcome, _world.FewestServing));
        Assert.Contains("no suitable node for its replacement", release.Reason, StringComparison.Ordinal);
    }

    private static ServiceSpec Reserving(string image, int megabytes, int maxPerNode)
    {
        var spec = Routed(image);
        var reserved = new Resources { MemoryBytes = (long)megabytes << 20 };
        spec.Task.Resources = new ResourceRequirements { Reservations = reserved };
        spec.Task.Placement = new Placement { MaxReplicas = (ulong)maxPerNode };
        return spec;
    }

    private static ServiceSpec With(string setting)
    {
        var spec = Routed("good:1");
        var mount = new Mount { Type = Mount.Types.Type.Volume, Source = "data", Target = "/data" };
        switch (setting)
        {
            case "volume":
                spec.Task.Container.Mounts.Add(mount);
                break;
            case "read-only volume":
                spec.Task.Container.Mounts.Add(new Mount(mount) { Readonly = true });
                break;
            case "anonymous volume":
                spec.Task.Container.Mounts.Add(new Mount(mount) { Source = "" });
                break;
            case "bind mount":
                spec.Task.Container.Mounts.Add(new Mount(mount) { Type = Mount.Types.Type.Bind, Source = "/srv" });
                break;
            case "host port":
                var port = new PortConfig { TargetPort = 25, PublishMode = PortConfig.Types.PublishMode.Host };
                spec.Endpoint = new EndpointSpec { Ports = { port } };
                break;
            case "container_name":
                spec.Task.Project.ContainerName = "web";
                break;
            case "hostname":
                spec.Task.Container.Hostname = "web";
                break;
            case "update_config":
                spec.Update = new UpdateConfig { Parallelism = 1 };
                break;
        }

        return spec;
    }
}
