using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Calls;
using SwarmOrleans.Control.Objects;
using SwarmOrleans.Control.Problems;
using SwarmOrleans.Orchestration.Objects;
using SwarmOrleans.Store;
using Mark = SwarmOrleans.Contracts.VolumeCopy.Types.Mark;

namespace SwarmOrleans.Control.Volumes;

/// <summary>
/// The identity of data in a user's directory is its mount point: that of a bind path, or of a volume's device
/// (VOL-20). Pure.
/// </summary>
internal static class CopySources
{
    private const int MaxBytes = 9 << 10;

    /// <exception cref="UseCaseException">No agent can have found them.</exception>
    public static void RequireValid(IEnumerable<ObservedSource> sources)
    {
        if (sources.Any(s => s is not { Path: ['/', ..], MountPoint: ['/', ..] } || s.CalculateSize() > MaxBytes))
        {
            throw UseCaseException.Invalid($"sources: each must have absolute paths, and at most {MaxBytes >> 10} KiB");
        }
    }

    public static bool HasOwnDisk(this VolumeCopy copy) => copy.ExpectedMountPoint.Length > 1;

    public static bool IsUnmounted(this VolumeCopy? copy) =>
        copy is not null && VolumeSources.IsUnmounted(copy.Source, copy.ExpectedMountPoint);

    /// <summary>A bind path whose place another node's has taken, and that may still have its data.</summary>
    public static bool IsLeftBehind(this VolumeCopy copy) =>
        copy.Mark == Mark.Stale
        && LocalMounts.IsBind(copy.Volume)
        && (copy.Source is not { IsEmpty: true } || copy.IsUnmounted());

    /// <summary>The row of a volume or bind path of which nothing is known yet.</summary>
    public static VolumeCopy Blank(string nodeId, string volume) => new()
    {
        Id = VolumeCopy.IdOf(nodeId, volume),
        NodeId = nodeId,
        Volume = volume,
        Mark = LocalMounts.IsBind(volume) ? Mark.Bound : Mark.Found,
    };

    /// <summary>Changes a row after its node has looked. Only an unmounted disk keeps what is expected.</summary>
    public static void Observe(StoreView view, VolumeCopy copy, ObservedSource? source)
    {
        if (source is null)
        {
            return;
        }

        if (copy.Source is null && source.IsEmpty)
        {
            // A release may name the same data in another way.
            copy.ExpectedMountPoint = view.LocalVolumes.CopiesOn(copy.NodeId)
                .Where(other => other.Source is not null && LocalMounts.Overlap(other.Source.Path, source.Path))
                .Select(other => other.ExpectedMountPoint)
                .Where(point => VolumeSources.IsUnmounted(source, point))
                .Max(StringComparer.Ordinal) ?? "";
        }

        // Each write would change the row.
        var lasting = new ObservedSource(source) { LastChange = Math.Min(0, source.LastChange) };
        copy.CreatesSource &= lasting.Equals(copy.Source);
        copy.Source = lasting;
        ExpectedSources.Observe(copy, source);
        if (!copy.IsUnmounted())
        {
            Accept(copy);
        }
    }

    /// <summary>Changes a row so that the data is expected where its node has last looked.</summary>
    public static void Accept(VolumeCopy copy)
    {
        copy.CreatesSource |= copy.IsUnmounted() && copy.Source.IsMissing;
        copy.ExpectedMountPoint = copy.Source?.MountPoint ?? "";
    }

    /// <summary>The other spellings of a bind path that wait for the same disk, such as /a/ for /a.</summary>
    public static IEnumerable<string> AliasesOf(StoreView view, string nodeId, string path)
    {
        if (!view.LocalVolumes.Copy(nodeId, path).IsUnmounted())
        {
            return [];
        }

        return view.LocalVolumes.CopiesOn(nodeId)
            .Where(other => other.IsUnmounted() && other.Volume != path)
            .Select(other => other.Volume)
            .Where(other => LocalMounts.Normalize(other) == LocalMounts.Normalize(path));
    }

    /// <summary>Null unless its disk is not mounted, or its directory has been replaced.</summary>
    public static CopyFault? FaultOf(StoreView view, VolumeCopy copy)
    {
        if (!copy.IsUnmounted())
        {
            return ExpectedSources.FaultOf(view, copy);
        }

        var node = CommandWords.OfNode(view, copy.NodeId);
        var mount = $"mount {copy.ExpectedMountPoint} on {view.NodeName(copy.NodeId)}";
        var claim = $"volume claim {CommandWords.Quote(copy.Volume)} --node {node}";
        var accept = Remedy.Run("start empty", claim).Losing("the use of the data on that disk");
        var problem = $"{VolumeNames.TitleOf(copy.Volume)} on {view.NodeName(copy.NodeId)} has no data, "
            + $"because {copy.ExpectedMountPoint} is not mounted";
        return new CopyFault(problem, $"mount it, or start empty with \"swarmctl {claim}\"")
        {
            OwnRemedies = [Remedy.Manual(mount), accept],
        };
    }
}
