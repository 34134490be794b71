using Docker.DotNet;
using SwarmOrleans.Agent.Abstractions;
using SwarmOrleans.Agent.Docker;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.Agent.Volumes;

/// <summary>
/// Keeps a project's container from getting a volume of its image that the managers do not know, and which would
/// therefore be lost with it (VOL-14).
/// </summary>
internal static class ImageVolumeCheck
{
    private const int MaxReported = 10;
    private const int MaxPathLength = 1024;

    /// <summary>Those of an image's VOLUME paths that hide a part of a named volume or bind mount (VOL-21).</summary>
    public static List<string> NestedAmong(ContainerSpec spec, IEnumerable<string> declared) =>
    [
        .. AnonymousVolumes.Unmounted(spec, declared)
            .Where(path => path.Length <= MaxPathLength && AnonymousVolumes.MountAbove(spec, path) is not null)
            .Take(MaxReported),
    ];

    /// <summary>Those of an image's VOLUME paths whose volumes belong to the container alone.</summary>
    public static List<string> UnmountedAmong(ContainerSpec spec, IEnumerable<string> declared) =>
    [
        .. AnonymousVolumes.Unmounted(spec, declared)
            .Except(AnonymousVolumes.ImageTargetsOf(spec))
            .Where(path => path.Length <= MaxPathLength)
            .Take(MaxReported),
    ];

    /// <exception cref="ImageVolumesException">The task does not mount the volumes that its image declares.</exception>
    public static async Task RequireAsync(DockerClient client, SwarmTask task, CancellationToken cancellationToken)
    {
        if (task.Spec is not { Project: not null, OneOff: null, Container: { } spec })
        {
            return;
        }

        var name = SwarmImage.EngineNameOf(spec.Image);
        var image = await Errors.TranslateAsync(() => client.Images.InspectImageAsync(name, cancellationToken));
        var declared = (image.Config?.Volumes?.Keys ?? []).ToList();

        // A path keeps its data when the image stops declaring it.
        var dropped = AnonymousVolumes.ImageTargetsOf(spec).Except(AnonymousVolumes.Unmounted(spec, declared)).ToList();
        foreach (var mount in DataMounts.Of(task.Spec, task.JobIteration is not null))
        {
            if (dropped.Contains(mount.Target) && await IsWrittenAsync(client, mount.Source, cancellationToken))
            {
                declared.Add(mount.Target);
            }
        }

        var targets = AnonymousVolumes.Unmounted(spec, declared);
        if (targets.Count > AnonymousVolumes.MaxPerImage)
        {
            throw new TaskException($"its image declares more than {AnonymousVolumes.MaxPerImage} volumes");
        }

        if (!targets.SequenceEqual(AnonymousVolumes.ImageTargetsOf(spec)))
        {
            throw new ImageVolumesException(new ImageVolumes { Targets = { targets } });
        }
    }

    private static async Task<bool> IsWrittenAsync(
        DockerClient client, string name, CancellationToken cancellationToken)
    {
        var found = await Errors.TranslateAsync(
            () => client.Volumes.InspectAsync(name, cancellationToken).OrNullAsync());
        return found is not null && !UnwrittenVolumes.IsUnwritten(Path.GetDirectoryName(found.Mountpoint)!);
    }
}
