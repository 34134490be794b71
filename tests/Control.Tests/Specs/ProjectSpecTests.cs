using SwarmOrleans.Contracts;
using SwarmOrleans.Contracts.Templates;
using SwarmOrleans.Control.Services;
using SwarmOrleans.Control.Stacks;
using SwarmOrleans.Orchestration.Objects;
using SwarmOrleans.Orchestration.Volumes;
using Action = SwarmOrleans.Contracts.ServiceCommand.Types.Action;

namespace SwarmOrleans.Tests.Unit.Control.Projects;

/// <summary>What a deployment gives the service shop_db of a Compose project, and what it keeps.</summary>
public sealed class ProjectSpecTests : IAsyncDisposable
{
    private readonly ControlWorld _world = new();
    private readonly RandomIdSource _ids = new(new Random(1));

    private Service Stored => _world.Store.Current.FindByName<Service>("shop_db")!;

    public ValueTask DisposeAsync() => _world.DisposeAsync();

    [Fact]
    public async Task HostNameAndAnonymousVolume_AreStablePerSlot_UntilTheVolumeIsRenewed()
    {
        await DeployAsync();
        var first = Expand(slot: 1);
        Assert.Equal("shop-db-1", first.Hostname);
        Assert.NotEqual(first.Mounts[0].Source, Expand(slot: 2).Mounts[0].Source);

        await DeployAsync(spec => spec.Task.Container.Image = "db:2");
        Assert.Equal((first.Hostname, first.Mounts[0]), (Expand(slot: 1).Hostname, Expand(slot: 1).Mounts[0]));

        await DeployAsync(renews: true);
        var renewed = Expand(slot: 1).Mounts[0].Source;
        Assert.NotEqual(first.Mounts[0].Source, renewed);
        await DeployAsync();
        Assert.Equal(renewed, Expand(slot: 1).Mounts[0].Source);
    }

    [Fact]
    public async Task ServiceOfAnEarlierRelease_ChangesWithItsNextRealChange_AndKeepsItsHostNames()
    {
        await DeployAsync(spec => spec.Task.Project = null);
        var task = ControlWorld.TaskOf(Stored, "t", TaskState.Running);
        task.Status.Container = new ContainerStatus { ContainerId = "0123456789abcdef" };
        await _world.CreateAsync(task);
        var version = Stored.Meta.Version;

        await DeployAsync();
        Assert.Equal(version, Stored.Meta.Version);
        await DeployAsync(spec => spec.Replicated.Replicas = 2);
        Assert.Null(Stored.Spec.Task.Project);

        foreach (var image in new[] { "db:2", "db:3" })
        {
            await DeployAsync(spec => spec.Task.Container.Image = image);
            Assert.True(Stored.Spec.Task.RestartsInPlace());
            Assert.Equal(("0123456789ab", "shop-db-2"), (Expand(slot: 1).Hostname, Expand(slot: 2).Hostname));
        }
    }

    [Theory]
    [InlineData("api.v2")]
    [InlineData("a_b")]
    [InlineData("subscription-consumer-for-generic-metrics-and-their-counters")]
    public async Task DefaultHostName_IsOneDnsLabel(string key)
    {
        await DeployAsync(spec => spec.Task.Project.Service = key);
        Assert.Matches(@"\A[a-z0-9-]{1,63}\z", Expand(slot: 1_000_001).Hostname);
    }

    [Fact]
    public async Task AnonymousVolumes_AreRequiredByAnyNumberOfReplicas_ButNotByAJob()
    {
        await DeployAsync();
        var single = Stored.Spec.Task;
        Assert.Equal(VolumeAffinity.Require, VolumeDemand.PolicyOf(single, null));

        var ofJob = VolumeDemand.Of(new SwarmTask { Spec = single, Slot = 1, JobIteration = new() }, null);
        Assert.Equal(VolumeAffinity.Prefer, ofJob.Policy);
        Assert.True(ofJob.IsOptional(ofJob.Volumes[0].Name));

        await _world.UpdateServiceAsync(Stored, spec => spec.Replicated.Replicas = 2);
        Assert.Equal(VolumeAffinity.Require, VolumeDemand.PolicyOf(Stored.Spec.Task, null));
        Assert.True(NormalSpec.Equal(single, Stored.Spec.Task));
    }

    [Fact]
    public async Task Label_OptsOut_AndASettingWithoutEffectIsRefused()
    {
        await DeployAsync(spec => spec.Annotations.Labels["swarmorleans.restart-in-place"] = "false");
        Assert.False(Stored.Spec.Task.RestartsInPlace());
        await ControlWorld.InvalidAsync(
            "keep-unhealthy: needs restart-in-place",
            () => _world.UpdateServiceAsync(Stored, spec => spec.Task.Restart.KeepUnhealthy = true));

        await DeployAsync();
        Assert.True(Stored.Spec.Task.RestartsInPlace());
    }

    [Fact]
    public async Task StoppedService_StaysStoppedThroughADeployment()
    {
        await DeployAsync();
        var commands = new ServiceCommandWrites(_world.Store);
        var request = new ServiceCommandRequest { ServiceId = Stored.Id };
        await commands.StoreAsync(Action.Stop, request, ControlWorld.Stop);
        await DeployAsync(spec => spec.Task.Container.Image = "db:2");
        Assert.True(Stored.IsStopped());

        Assert.Equal(2ul, (await commands.StoreAsync(Action.Start, request, ControlWorld.Stop)).Sequence);
        request.StopTimeout = new() { Seconds = -1 };
        await ControlWorld.InvalidAsync(
            "stop_timeout: must be from 0s to 24h", () => commands.StoreAsync(Action.Stop, request, ControlWorld.Stop));
    }

    private ContainerSpec Expand(ulong slot) =>
        ContainerTemplates.Expand(null, ControlWorld.TaskOf(Stored, "t", TaskState.New, slot: slot));

    private Task<IReadOnlyList<StackChange>> DeployAsync(Action<ServiceSpec>? change = null, bool renews = false)
    {
        var spec = ControlWorld.Spec("shop_db");
        spec.Annotations.Labels["com.docker.stack.namespace"] = "shop";
        spec.Annotations.Labels["swarmorleans.volume-affinity"] = "require";
        spec.Task.Project = new ProjectService { Project = "shop", Service = "db" };
        spec.Task.Restart = new RestartPolicy { Condition = RestartPolicy.Types.RestartCondition.Any };
        spec.Task.Container.Mounts.Add(new Mount { Type = Mount.Types.Type.Volume, Target = "/data" });
        change?.Invoke(spec);
        var request = new DeployStackRequest { Name = "shop", Services = { spec } };
        request.RenewedServices.AddRange(renews ? ["shop_db"] : []);
        var deployments = new StackDeployments(_world.Store, _ids, _world.Time);
        return deployments.DeployAsync(request, ControlWorld.Stop);
    }
}
