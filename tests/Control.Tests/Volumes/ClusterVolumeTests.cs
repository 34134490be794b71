using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Admission;
using SwarmOrleans.Control.Calls;
using SwarmOrleans.Control.Nodes;
using SwarmOrleans.Control.Services;
using SwarmOrleans.Control.Volumes;
using SwarmOrleans.Testing;
using static SwarmOrleans.Tests.Unit.Control.ControlWorld;
using State = SwarmOrleans.Contracts.VolumePublishStatus.Types.State;

namespace SwarmOrleans.Tests.Unit.Control;

public sealed class ClusterVolumeTests : IAsyncDisposable
{
    private readonly ControlWorld _world = new();

    public ValueTask DisposeAsync() => _world.DisposeAsync();

    [Theory]
    [InlineData("")]
    [InlineData("data-{{.Task.Slot}}")]
    public Task SourceThatNoVolumeCanHave_IsRefused(string source) => InvalidAsync("mounts[0].source", () => MountAsync(source));

    [Fact]
    public async Task SecretOfAVolume_CannotBeRemoved()
    {
        var (secret, spec) = (await _world.CreateSecretAsync("key"), VolumeSamples.Spec());
        spec.Secrets.Add(new VolumeSecret { Key = "password", Secret = secret.Id });
        await _world.Volumes.CreateAsync(spec, Stop);
        await InvalidAsync("in use by cluster volume data", () => _world.Secrets.RemoveAsync(secret.Id, Stop));
    }

    [Fact]
    public async Task Detach_NeedsANodeThatIsDownOrRemoved_AndOrphansItsUsers()
    {
        var service = await MountAsync("data");
        var (user, other) = (TaskOf(service, "user", TaskState.Running, nodeId: "down"), TaskOf(service, "other", TaskState.Running, nodeId: "down"));
        user.Volumes.Add(new VolumeAttachment { Id = "v1" });
        await _world.CreateAsync(
            VolumeSamples.On(State.Published, "up", "down", "removed"),
            new Node { Id = "up", Status = new() { State = NodeStatus.Types.State.Ready } },
            new Node { Id = "down", Status = new() { State = NodeStatus.Types.State.Down } },
            user,
            other);
        var detachments = new VolumeDetachments(_world.Store, _world.Time);

        await RefusedAsync(UseCaseError.FailedPrecondition, "the node is not down", () => detachments.DetachAsync("v1", "up", Stop));
        await RefusedAsync(UseCaseError.FailedPrecondition, "not published there", () => detachments.DetachAsync("v1", "elsewhere", Stop));
        await detachments.DetachAsync("v1", "down", Stop);
        await detachments.DetachAsync("v1", "removed", Stop);

        var view = _world.Store.Current;
        Assert.Equal([State.Published, State.PendingUnpublish, State.PendingUnpublish], view.Find<Volume>("v1")!.PublishStatus.Select(s => s.State));
        Assert.Equal((TaskState.Orphaned, TaskState.Running), (view.Find<SwarmTask>("user")!.Status.State, view.Find<SwarmTask>("other")!.Status.State));
    }

    private Task<Service> MountAsync(string source) => new Services(_world.Store, new RandomIdSource(new Random(1)), _world.Time, SupportedFeatures.Require)
        .CreateAsync(Spec("web", s => s.Task.Container.Mounts.Add(new Mount { Type = Mount.Types.Type.Cluster, Source = source, Target = "/data" })), Stop);
}
