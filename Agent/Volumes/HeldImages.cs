using Docker.DotNet;
using SwarmOrleans.Agent.Docker;
using SwarmOrleans.Contracts;
using ContainerSpec = SwarmOrleans.Contracts.ContainerSpec;
using PullPolicy = SwarmOrleans.Contracts.ContainerSpec.Types.PullPolicy;

namespace SwarmOrleans.Agent.Volumes;

/// <summary>
/// A task with data and without a digest does not pull the tag that its predecessor has run (VOL-33). A forced update
/// still moves it, because its node pulls before the old task stops.
/// </summary>
internal static class HeldImages
{
    public static async Task<ContainerSpec> SpecToPullAsync(
        DockerClient client, SwarmTask task, CancellationToken cancellationToken)
    {
        var spec = task.Spec.Container;
        var hasData = task is { JobIteration: null, Spec.OneOff: null } && DataMounts.Of(task.Spec).Any();
        var image = hasData && spec.PullPolicy == PullPolicy.Default ? ImageReference.TryParse(spec.Image) : null;
        if (image is not { IsPinned: false })
        {
            return spec;
        }

        var last = await Errors.TranslateAsync(
            () => InheritedVolumes.FindPredecessorAsync(client, task, cancellationToken));
        var former = ImageReference.TryParse(last?.Image ?? "");
        var isSameTag = former?.Repository == image.Repository && former.Manifest == image.Manifest;
        return isSameTag ? new ContainerSpec(spec) { PullPolicy = PullPolicy.Missing } : spec;
    }
}
