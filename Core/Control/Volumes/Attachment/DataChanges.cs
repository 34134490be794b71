using SwarmOrleans.Contracts;
using SwarmOrleans.Contracts.Databases;
using SwarmOrleans.Orchestration.Objects;
using SwarmOrleans.Orchestration.Volumes;

namespace SwarmOrleans.Control.Volumes;

/// <summary>Data that a service would no longer use.</summary>
/// <param name="Mount">The present mount that has it.</param>
/// <param name="Name">What the consent has to name.</param>
/// <param name="Change">What would happen to its path.</param>
/// <param name="HowToKeep">The edit that keeps it.</param>
internal sealed record LeftPath(Mount Mount, string Name, string Change, string HowToKeep);

/// <summary>Finds the paths at which a new spec has other files than the service's data (ADM-4). Pure.</summary>
internal sealed class DataChanges(ServiceData data, ContainerSpec next)
{
    private readonly ContainerSpec _present = data.Service.Spec.Task.Container;

    private List<Mount> Held => field ??= [.. data.Mounts];

    /// <summary>Those of the mounts, and that of a database server's directory.</summary>
    public IEnumerable<LeftPath> All() => _present.Mounts.Equals(next.Mounts)
        ? OfDatabase()
        : OfMounts().Concat(OfDatabase()).DistinctBy(left => left.Mount.Target);

    public IEnumerable<LeftPath> OfDatabase()
    {
        if (DataDirectories.Of(_present, next) is not { } from || DataDirectories.Of(next, _present) is not { } to)
        {
            yield break;
        }

        if (!Finds(to, from) && HolderOf(from) is { } holder && !IsJudgedByItsNode(holder))
        {
            var change = from == to ? Describe(from) : $"its data directory would change from {from} to {to}";
            yield return new LeftPath(holder, NameOf(holder, from), change, $"keep {KeptLayoutOf(holder)}");
        }
        else if (TurnsOnAppendOnly() && HolderOf(from) is { } snapshots)
        {
            yield return new LeftPath(
                snapshots,
                $"{NameOf(snapshots, from)}/dump.rdb",
                "with appendonly, the server would ignore its snapshot",
                "run \"CONFIG SET appendonly yes\" on the server, wait for its rewrite, and then add that label");
        }
    }

    private static bool AppendsOnly(ContainerSpec container) =>
        string.Join(' ', container.Command.Concat(container.Args))
            .Replace("\"", "", StringComparison.Ordinal)
            .Contains("--appendonly yes", StringComparison.OrdinalIgnoreCase);

    private static string NameOf(Mount holder, string path)
    {
        if (AnonymousVolumes.IsAnonymous(holder))
        {
            return path;
        }

        var subpath = holder.VolumeOptions?.Subpath is { Length: > 0 } part ? $"/{part}" : "";
        return LocalMounts.Normalize(holder.Source) + subpath + path[DataMounts.TargetOf(holder).Length..];
    }

    private static string TitleOf(Mount? mount) => mount switch
    {
        null or { Type: Mount.Types.Type.Tmpfs } => "no volume",
        _ when mount.Source.Length == 0 || AnonymousVolumes.IsAnonymous(mount) => "an anonymous volume",
        { VolumeOptions.Subpath: { Length: > 0 } subpath } => $"{subpath} in {VolumeNames.TitleOf(mount.Source)}",
        _ => VolumeNames.TitleOf(mount.Source),
    };

    private IEnumerable<LeftPath> OfMounts()
    {
        // A new volume hides what the mount above it has at its path, unless one of the image has always done so.
        var hidden = data.Tasks.SelectMany(task => task.Status?.NestedVolumes ?? []);
        var added = next.Mounts.Where(mount => mount is { Type: Mount.Types.Type.Volume, Readonly: false })
            .Where(mount => !AnonymousVolumes.IsFromImage(mount) && !DataMounts.IsScratch(mount.Target));
        foreach (var path in Held.Select(DataMounts.TargetOf).Union(added.Select(DataMounts.TargetOf).Except(hidden)))
        {
            if (HolderOf(path) is { } holder && !Finds(path, path) && !MovesWithItsServer(holder))
            {
                yield return new LeftPath(holder, NameOf(holder, path), Describe(path), HowToKeep(holder, path));
            }
        }
    }

    private Mount? HolderOf(string path) =>
        DatabaseSpecs.HolderOf(_present.Mounts, path) is { } holder && Held.Contains(holder) ? holder : null;

    // Whether the new spec has the files at one path that the present one has at the other.
    private bool Finds(string path, string presentPath)
    {
        var wanted = DataDirectories.Locate(_present, presentPath);
        var found = DataDirectories.Locate(next, path);
        if (wanted is null || wanted == found)
        {
            return true;
        }

        // A file can give the anonymous volume of a single replica its present name.
        var holder = DatabaseSpecs.HolderOf(_present.Mounts, presentPath)!;
        return OnlyNameOf(holder) is { } name && wanted.Replace(holder.Source, name, StringComparison.Ordinal) == found;
    }

    private bool MovesWithItsServer(Mount holder)
    {
        var from = DataDirectories.Of(_present, next);
        var hasDatabase = from is not null && HolderOf(from) == holder;
        return hasDatabase && (Finds(DataDirectories.Of(next, _present)!, from!) || IsJudgedByItsNode(holder));
    }

    // Only the new image knows where another version of PostgreSQL looks for its files. The running server's node asks
    // it before anything stops, and names the upgrade that converts them (UPD-30).
    private bool IsJudgedByItsNode(Mount holder)
    {
        var isNewServer = next.Image != _present.Image && DatabaseSpecs.KindOf(next) == DatabaseKind.Postgres;
        var keepsVolume = next.Mounts.Any(mount => DataDirectories.SourceOf(mount) == DataDirectories.SourceOf(holder));
        var isServing = data.Tasks.Any(task => task.IsWanted() && task.IsServing() && IsReachable(task.NodeId));
        return isNewServer && keepsVolume && isServing && DatabaseSpecs.DataOf(next, DatabaseKind.Postgres) is null;
    }

    private bool IsReachable(string nodeId) =>
        data.FindNode(nodeId) is { } node && node.RunsSwarmd() && TaskFacts.IsOpen(node);

    private bool TurnsOnAppendOnly() =>
        DatabaseSpecs.KindOf(next) == DatabaseKind.Redis && AppendsOnly(next) && !AppendsOnly(_present);

    private string Describe(string path)
    {
        var holder = DatabaseSpecs.HolderOf(_present.Mounts, path)!;
        var successor = DatabaseSpecs.HolderOf(next.Mounts, path);
        var isAlike = successor?.Source == holder.Source && TitleOf(successor) == TitleOf(holder);
        var to = isAlike ? "another directory of it" : TitleOf(successor);
        var moved = next.Mounts.FirstOrDefault(mount => mount.Source == holder.Source && mount.Target != holder.Target);
        var hint = moved is null ? "" : $" (the files would be at {moved.Target}, where the program must find them)";
        return $"{path} would change from {TitleOf(holder)} to {to}{hint}";
    }

    private string HowToKeep(Mount holder, string path)
    {
        var successor = next.Mounts.FirstOrDefault(mount => DataMounts.TargetOf(mount) == path);
        if (path != DataMounts.TargetOf(holder))
        {
            return $"mount no volume at {path}";
        }

        var isRenamed = holder.Type == Mount.Types.Type.Volume
            && successor is { Type: Mount.Types.Type.Volume, Source.Length: > 0 }
            && !AnonymousVolumes.IsAnonymous(successor)
            && (holder.VolumeOptions?.Subpath ?? "") == (successor.VolumeOptions?.Subpath ?? "");
        var keep = $"keep {KeptLayoutOf(holder)}";
        return isRenamed && OnlyNameOf(holder) is { } name
            ? $"{keep}, or declare the new volume with \"name: {name}\""
            : keep;
    }

    private string KeptLayoutOf(Mount holder)
    {
        var movesDirectory = DataDirectories.Of(_present, next) != DataDirectories.Of(next, _present);
        return $"{TitleOf(holder)} at {holder.Target}{(movesDirectory ? ", and the data directory as it is" : "")}";
    }

    private string? OnlyNameOf(Mount mount) =>
        data.PlacesOf(mount).Select(place => place.Volume).Distinct().ToList() is [var name] ? name : null;
}
