using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Objects;
using SwarmOrleans.Control.Volumes;
using SwarmOrleans.Store;
using static SwarmOrleans.Control.Backups.RestoreWarningKind;

namespace SwarmOrleans.Control.Backups;

/// <summary>Says how to spare the intact volumes that a project's restore would take back. Pure.</summary>
internal static class IntactVolumes
{
    public static IEnumerable<RestoreWarning> WarningsOf(StoreView view, List<VolumeSource> sources, RestoreWish wish)
    {
        var isWholeProject = wish.Request is { Project.Length: > 0, LostNodeId: "", Only.Count: 0 };
        var restored = sources.FindAll(source => source is { Snapshot: not null, HasLoss: true });
        if (!isWholeProject || restored.DistinctBy(source => source.Row.Volume).Count() < 2)
        {
            yield break;
        }

        // The reason for a restore is most likely what is lost, or else the database.
        var meant = restored.FindAll(source => VolumeKinds.IsLost(view, source.Row) || IsCreatedAnew(view, source));
        if (meant.Count == restored.Count)
        {
            yield break;
        }

        if (meant.Count == 0)
        {
            meant = restored.FindAll(source => VolumeKinds.IsDatabase(view, source.Row));
        }

        var names = meant.Select(source => source.Row.Volume).Distinct().ToList();
        var intact = restored.FindAll(source => !names.Contains(source.Row.Volume));
        if (names.Count == 0 || intact.Count == 0)
        {
            yield return new(
                WiderEffect, "all volumes of the project go back; --only SERVICE|VOLUME restores a part of them");
            yield break;
        }

        var titles = string.Join(", ", intact.Select(source => source.Row.Volume).Distinct());
        yield return new(
            WiderEffect,
            $"this also takes back {titles}, which may be intact; "
            + $"to leave that as it is, add {RestoreWish.Flags("--only", names)}");
    }

    // As after "down --volumes", which leaves no record of the former copy.
    private static bool IsCreatedAnew(StoreView view, VolumeSource source)
    {
        var copy = view.LocalVolumes.Copy(source.Row.HomeNodeId(), source.Row.Volume);
        var backedUp = source.Snapshot!.Lineage;
        return source.Row.Bind is null && backedUp.Length > 0 && backedUp != CopyIdentities.LineageOf(copy?.Identity);
    }
}
