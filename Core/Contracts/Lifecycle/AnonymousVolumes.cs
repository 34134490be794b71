using System.Security.Cryptography;
using System.Text;

namespace SwarmOrleans.Contracts;

/// <summary>
/// The anonymous volumes of a Compose service are named volumes of each slot, so that they have claims (VOL-14).
/// The service's id is part of the name, and a service that returns to its data has its id again (VOL-31).
/// </summary>
public static class AnonymousVolumes
{
    /// <summary>The label of such a volume and its mount. Its value says who declared it.</summary>
    public const string Label = "swarmorleans.anonymous";

    /// <summary>The Compose file declares the volume.</summary>
    public const string FromFile = "file";

    /// <summary>The image declares the volume.</summary>
    public const string FromImage = "image";

    /// <summary>The most volumes that an image of a project may declare.</summary>
    public const int MaxPerImage = 100;

    private const string StackLabel = "com.docker.stack.namespace";
    private const int MaxPathLength = 32;
    private const int HashLength = 6;

    /// <summary>Whether the mount stands for an anonymous volume.</summary>
    public static bool IsAnonymous(Mount mount) => mount.VolumeOptions?.Labels.ContainsKey(Label) == true;

    /// <summary>Whether the mount stands for a VOLUME of the image.</summary>
    public static bool IsFromImage(Mount mount) => mount.VolumeOptions?.Labels.GetValueOrDefault(Label) == FromImage;

    /// <summary>The sorted paths of the image's volumes that a spec mounts.</summary>
    public static List<string> ImageTargetsOf(ContainerSpec container) =>
        [.. container.Mounts.Where(IsFromImage).Select(mount => mount.Target).Order(StringComparer.Ordinal)];

    /// <summary>Those of an image's VOLUME paths that no mount of the spec replaces, normalized and sorted.</summary>
    public static List<string> Unmounted(ContainerSpec container, IEnumerable<string> declared)
    {
        var mounted = container.Mounts.Where(mount => !IsFromImage(mount)).Select(mount => mount.Target);
        var shipped = container.Secrets.Select(ShippedArchive.Of).Where(archive => archive is { IsSeed: false });
        var taken = mounted.Concat(shipped.Select(archive => archive!.Destination))
            .Concat(container.Secrets.Select(secret => secret.File?.Name).Where(name => name is ['/', ..]))
            .Concat(container.Configs.Select(config => config.File?.Name))
            .OfType<string>();
        return [.. declared.Select(Normalize).Except(taken.Select(Normalize)).Order(StringComparer.Ordinal)];
    }

    /// <summary>
    /// The writable named volume or bind mount that would have the data of a path, if the image did not declare a
    /// VOLUME there; null for none.
    /// </summary>
    public static Mount? MountAbove(ContainerSpec container, string path)
    {
        var nearest = container.Mounts
            .Where(mount => !IsFromImage(mount))
            .Where(mount => path.StartsWith($"{Normalize(mount.Target)}/", StringComparison.Ordinal))
            .MaxBy(mount => Normalize(mount.Target).Length);
        if (nearest is not { Readonly: false, Source.Length: > 0 } || IsAnonymous(nearest))
        {
            return null;
        }

        return nearest.Type != Mount.Types.Type.Bind || LocalMounts.IsLocal(nearest) ? nearest : null;
    }

    /// <summary>Makes a spec of a project, which is not frozen, mount exactly these volumes of its image.</summary>
    public static void SetImageTargets(TaskSpec task, IEnumerable<string> declared)
    {
        var targets = Unmounted(task.Container, declared);
        foreach (var mount in task.Container.Mounts.Where(IsFromImage).ToList())
        {
            task.Container.Mounts.Remove(mount);
        }

        foreach (var target in targets)
        {
            var mount = new Mount { Type = Mount.Types.Type.Volume, Target = target };
            Name(mount, task.Project, FromImage);
            task.Container.Mounts.Add(mount);
        }
    }

    /// <summary>Gives the mount of an anonymous volume its name and labels.</summary>
    public static void Name(Mount mount, ProjectService project, string origin)
    {
        mount.Source = SourceOf(mount.Target, project);
        mount.VolumeOptions ??= new Mount.Types.VolumeOptions();
        mount.VolumeOptions.Labels[Label] = origin;
        mount.VolumeOptions.Labels[StackLabel] = project.Project;
    }

    /// <summary>The template of the volume's name. It can only name a volume of the task's own service.</summary>
    public static string SourceOf(string target, ulong renewals)
    {
        var path = Normalize(target);
        var words = string.Concat(path.Select(c => char.IsAsciiLetterOrDigit(c) ? c : '-')).Trim('-');
        var digest = SHA256.HashData(Encoding.UTF8.GetBytes(FormattableString.Invariant($"{renewals}:{path}")));
        var hash = Convert.ToHexStringLower(digest)[..HashLength];
        var label = $"{words[Math.Max(0, words.Length - MaxPathLength)..]}-{hash}";
        return "{{.Service.Name}}.{{.Task.Slot}}." + label + ".{{.Service.ID}}";
    }

    /// <summary>The same for a service as it is now. Its scratch paths start empty each time that it returns.</summary>
    internal static string SourceOf(string target, ProjectService project) =>
        SourceOf(target, project.VolumeRenewals + (DataMounts.IsScratch(target) ? project.Returns : 0));

    private static string Normalize(string path) => LocalMounts.Normalize($"/{path}");
}
