using Docker.DotNet;
using SwarmOrleans.Agent.Docker;
using SwarmOrleans.Contracts;
using ContainerSpec = SwarmOrleans.Contracts.ContainerSpec;
using PullPolicy = SwarmOrleans.Contracts.ContainerSpec.Types.PullPolicy;

namespace SwarmOrleans.Agent.Volumes;

/// <summary>
/// A task with data and without a digest runs the image of its slot's last container, until its tag is changed or an
/// update is forced (VOL-33).
/// </summary>
internal static class HeldImages
{
    /// <summary>The container label that has the tag and the number of forced updates.</summary>
    public const string Label = "swarmorleans.held-tag";

    /// <summary>The label's value; null if the task follows its tag, or has a digest.</summary>
    public static string? MarkOf(SwarmTask task)
    {
        var spec = task.Spec.Container;
        var hasData = task is { JobIteration: null, Spec.OneOff: null } && DataMounts.Of(task.Spec).Any();
        var holds = hasData && spec.PullPolicy == PullPolicy.Default
            && ImageReference.TryParse(spec.Image) is { IsPinned: false };
        return holds ? FormattableString.Invariant($"{spec.Image} {task.Spec.ForceUpdate}") : null;
    }

    /// <summary>The name or ID under which the engine has the task's image.</summary>
    public static async Task<string> FindAsync(
        DockerClient client,
        SwarmTask task,
        Func<ContainerSpec, Task<string>> pullAsync,
        CancellationToken cancellationToken)
    {
        var spec = task.Spec.Container;
        var mark = MarkOf(task);
        var last = mark is null
            ? null
            : await Errors.TranslateAsync(() => InheritedVolumes.FindPredecessorAsync(client, task, cancellationToken));
        if (last?.Labels is null || !last.Labels.TryGetValue(Label, out var former) || former != mark)
        {
            return await pullAsync(spec);
        }

        // Another service, or a user, may have pulled the tag since.
        var tagged = await Errors.TranslateAsync(
            () => client.Images.InspectImageAsync(spec.Image, cancellationToken).OrNullAsync());
        return tagged?.ID == last.ImageID
            ? await pullAsync(new ContainerSpec(spec) { PullPolicy = PullPolicy.Missing })
            : last.ImageID;
    }
}
