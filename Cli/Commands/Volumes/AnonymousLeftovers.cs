using Grpc.Core;
using SwarmOrleans.Contracts;
using Action = SwarmOrleans.Contracts.StackChange.Types.Action;

namespace SwarmOrleans.Cli.Commands.Volumes;

/// <summary>The anonymous volumes of removed services. No later deployment uses them.</summary>
internal static class AnonymousLeftovers
{
    /// <summary>Whether it is an anonymous volume of the service, now or before a renewal.</summary>
    public static bool IsOf(Service service, string volume) =>
        volume.StartsWith($"{service.Spec.Annotations.Name}.", StringComparison.Ordinal)
        && volume.EndsWith($".{service.Id}", StringComparison.Ordinal);

    /// <summary>A line for each of them.</summary>
    public static async Task<List<StackChange>> ListAsync(
        CallInvoker invoker, IEnumerable<Service> removed, CancellationToken cancellationToken)
    {
        var owners = removed.Where(HasAnonymousVolumes).ToList();
        if (owners.Count == 0)
        {
            return [];
        }

        var listed = await new LocalVolumeControl.LocalVolumeControlClient(invoker)
            .ListLocalVolumesAsync(new ListLocalVolumesRequest(), cancellationToken: cancellationToken);
        return [.. listed.Volumes.Where(volume => owners.Exists(owner => IsOf(owner, volume.Name))).Select(Kept)];
    }

    private static bool HasAnonymousVolumes(Service service) =>
        service.Spec.Task.Container?.Mounts.Any(AnonymousVolumes.IsAnonymous) == true;

    private static StackChange Kept(LocalVolume volume) => new()
    {
        Action = Action.Keep,
        Kind = "volume",
        Name = $"{volume.Name} on {volume.NodeName}",
        Reason = "it is anonymous, so the next \"up\" starts with an empty one; "
            + $"to use its data, mount a volume that is declared with \"name: {volume.Name}\"; "
            + $"to delete it, run \"swarmctl volume rm {volume.Name} --node {volume.NodeName}\"",
    };
}
