using SwarmOrleans.Contracts;
using SwarmOrleans.Contracts.Databases;

namespace SwarmOrleans.Agent.Backups;

/// <summary>Decides what the containers mount that carry a database's accounts over. Pure.</summary>
/// <param name="service">The spec of the server's service, without templates.</param>
/// <param name="asides">By volume or bound path, where the content to restore is on the host.</param>
internal sealed class AccountLayout(ContainerSpec service, IReadOnlyDictionary<string, string> asides)
{
    /// <summary>Where the service has a directory of one of the volumes; null if it does not mount that.</summary>
    public string? PathOf(string volume, string relative) => service.Mounts
        .Select(mount => (mount.Target, Source: SourceOf(mount)))
        .Where(mount => mount.Source?.Volume == volume)
        .Where(mount => mount.Source!.Path.Length == 0 || DatabaseSpecs.IsWithin(relative, mount.Source.Path))
        .Select(mount => LocalMounts.Normalize(Path.Join(mount.Target, relative[mount.Source!.Path.Length..])))
        .FirstOrDefault();

    /// <summary>An idle container on the present content.</summary>
    public ContainerSpec OfFormer()
    {
        var spec = service.Clone();
        UpgradeLayout.Isolate(spec, mount => SourceOf(mount) is not null, [AccountScripts.WorkDirectory]);
        spec.Args.Clear();
        spec.Command.Clear();
        spec.Command.AddRange(["/bin/sh", "-c", "trap exit INT TERM; sleep 86400 & wait"]);
        return spec;
    }

    /// <summary>An idle container on the content to restore, which can also read the present one.</summary>
    public ContainerSpec OfRestored()
    {
        var spec = OfFormer();
        foreach (var mount in spec.Mounts.Where(mount => SourceOf(mount) is not null).ToList())
        {
            var source = SourceOf(mount)!;
            spec.Mounts.Add(new Mount(mount) { Target = UpgradeLayout.FormerRoot + mount.Target, Readonly = true });
            mount.Source = Path.Join(asides[source.Volume], source.Path);
            mount.Type = Mount.Types.Type.Bind;
            mount.VolumeOptions = null;
            mount.BindOptions = null;
        }

        return spec;
    }

    // Null unless the mount is one of the volumes, or a part of one.
    private Source? SourceOf(Mount mount)
    {
        var name = LocalMounts.Normalize(LocalMounts.BoundDirectoryOf(mount) ?? mount.Source);
        var volume = asides.Keys.FirstOrDefault(volume => name.Length > 0 && DatabaseSpecs.IsWithin(name, volume));
        return volume is null
            ? null
            : new Source(volume, Path.Join(name[volume.Length..], mount.VolumeOptions?.Subpath).Trim('/'));
    }

    private sealed record Source(string Volume, string Path);
}
