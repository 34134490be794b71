using System.Text.RegularExpressions;
using SwarmOrleans.Contracts;
using SwarmOrleans.Contracts.Databases;

namespace SwarmOrleans.Orchestration.Volumes;

/// <summary>Which files a container finds at a path, and where its database server looks for them. Pure.</summary>
internal static partial class DataDirectories
{
    /// <summary>The data directory of a container's server; null if it runs none.</summary>
    /// <param name="container">The container.</param>
    /// <param name="other">Another spec of its service, which may name the image's default.</param>
    public static string? Of(ContainerSpec container, ContainerSpec other)
    {
        if ((KindOf(container) ?? KindOf(other)) is not { } kind)
        {
            return null;
        }

        if (DatabaseSpecs.DataOf(container, kind) is { } named)
        {
            return named.StartsWith('/') ? LocalMounts.Normalize(named) : DefaultOf(container, kind, "");
        }

        var ofOther = DatabaseSpecs.DataOf(other, kind) ?? "";
        var usual = DefaultOf(container, kind, ofOther);

        // An image that derives from the official one may have its data elsewhere.
        var holder = ofOther.Length > 0 ? DatabaseSpecs.HolderOf(container.Mounts, ofOther) : null;
        var isUsual = holder is null || DatabaseSpecs.HolderOf(container.Mounts, usual) is not null;
        return isUsual ? usual : DataMounts.TargetOf(holder!);
    }

    /// <summary>The volume or host path with the files at a path, and the way from there; null for no mount.</summary>
    public static string? Locate(ContainerSpec container, string path)
    {
        if (DatabaseSpecs.HolderOf(container.Mounts, path) is not { Source.Length: > 0 } holder)
        {
            return null;
        }

        return SourceOf(holder) + path[DataMounts.TargetOf(holder).Length..];
    }

    /// <summary>The same for the data directory of a container's server.</summary>
    public static string? Locate(ContainerSpec container, ContainerSpec other) =>
        Of(container, other) is { } directory ? Locate(container, directory) : null;

    /// <summary>The volume or host path of a mount, with its subpath.</summary>
    public static string SourceOf(Mount mount)
    {
        var subpath = LocalMounts.Normalize($"/{mount.VolumeOptions?.Subpath}").TrimEnd('/');
        return LocalMounts.Normalize(LocalMounts.BoundDirectoryOf(mount) ?? mount.Source) + subpath;
    }

    private static DatabaseKind? KindOf(ContainerSpec container) =>
        DatabaseSpecs.KindOf(container)
        ?? (DatabaseSpecs.DataVariableOf(container) is null ? null : DatabaseKind.Postgres);

    private static string DefaultOf(ContainerSpec container, DatabaseKind kind, string ofOther)
    {
        if (kind != DatabaseKind.Postgres)
        {
            return kind.Home ?? "/data";
        }

        // Up to version 17, the image declares this directory as a volume.
        var former = $"{kind.Home}/data";
        if (container.Mounts.Any(mount => DataMounts.TargetOf(mount) == former))
        {
            return former;
        }

        return VersionedDirectory().IsMatch(ofOther) ? ofOther : $"{kind.Home}/VERSION/docker";
    }

    [GeneratedRegex("^/var/lib/postgresql/[0-9]+/docker$")]
    private static partial Regex VersionedDirectory();
}
