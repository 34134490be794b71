using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Stacks;
using SwarmOrleans.Tests.Unit.Silo.LocalVolumes;

namespace SwarmOrleans.Tests.Unit.Silo;

/// <summary>A deployment that finds the tag of a database moved, while the database's machine is dead.</summary>
public sealed class UnreachableServerTests
{
    private static readonly string Old = $"postgres:15@sha256:{new string('a', 64)}";

    [Theory]
    [InlineData("postgres:15", 1, true, true)]
    [InlineData("postgres:15", 1, false, false)]
    [InlineData("postgres:15", 2, true, false)]
    [InlineData("postgres:15", 2, true, true, true)]
    [InlineData("postgres:15-trixie", 1, true, false)]
    public async Task Deployment_KeepsTheImage_ThatNobodyCanCompare(
        string tag, int replicas, bool isAway, bool isKept, bool hasCrashed = false)
    {
        var world = new ClaimWorld();
        var deployments = new StackDeployments(world.Store, new RandomIdSource(new Random(2)), TimeProvider.System);
        await DeployAsync(Old);
        await world.SettleAsync();
        if (isAway)
        {
            await world.SetNodeAsync(world.NodesOf("shop_db")[..1], NodeStatus.Types.State.Down);
        }

        if (hasCrashed)
        {
            world.SetState(world.Tasks("shop_db")[1], TaskState.Failed);
        }

        var moved = $"{tag}@sha256:{new string('b', 64)}";
        var deployed = await DeployAsync(moved);

        Assert.Equal(isKept ? Old : moved, world.Service("shop_db").Spec.Task.Container.Image);
        Assert.Equal(isKept, deployed.Changes[^1].Note.StartsWith("keeps its image", StringComparison.Ordinal));

        Task<DeployedStack> DeployAsync(string image)
        {
            var spec = ClaimWorld.Spec("shop_db", "data", affinity: VolumeAffinity.Require);
            spec.Annotations.Labels["com.docker.stack.namespace"] = "shop";
            spec.Task.Container.Image = image;
            spec.Replicated.Replicas = (ulong)replicas;
            spec.Task.Container.Mounts[0].Source = "data-{{.Task.Slot}}";
            var request = new DeployStackRequest { Name = "shop", Services = { spec } };
            return deployments.ReleaseAsync(request, TestContext.Current.CancellationToken);
        }
    }
}
