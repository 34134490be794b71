using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Calls;
using SwarmOrleans.Control.Objects;
using SwarmOrleans.Store;

namespace SwarmOrleans.Control.Backups;

/// <summary>Lets an undo bring back the version of its data. Refusals are <see cref="UseCaseException"/>s.</summary>
internal static class UpgradeUndos
{
    /// <param name="view">The cluster state.</param>
    /// <param name="undone">The rows to undo.</param>
    /// <param name="rows">The rows of the undo. That of a server whose version changes becomes the first.</param>
    /// <param name="plan">That of the undo, which is completed.</param>
    /// <returns>What the change of version means; null if there is none.</returns>
    public static RestoreWarning? Complete(
        StoreView view, List<VolumeRestore> undone, List<VolumeRestore> rows, RestorePlan plan)
    {
        var changed = undone.Find(row => VersionChanges.Of(row) is not null);
        if (changed is null)
        {
            foreach (var row in undone)
            {
                RequireSameVersion(view, row);
            }

            return null;
        }

        var change = VersionChanges.Of(changed)!;
        var service = view.FindByName<Service>(change.ServiceName);
        if (service is not { PendingDelete: false } || ServerVersions.MountOf(service.Spec, change) is not { } mount)
        {
            throw UseCaseException.Precondition(
                $"the undo also changes the image of {change.ServiceName}; deploy that with {changed.Title()} first");
        }

        if (changed.Plan?.Upgrade is not null)
        {
            RequireWhole(view, changed, undone);
        }

        if (rows.Find(row => row.Progress.UndoesId == changed.Id) is not { } undo)
        {
            return null;
        }

        var present = VersionChanges.Of(Since(view, changed)[^1])!.Next;
        var needed = change.Former;
        undo.Progress.VersionChange = VersionChanges.Between(change, present, needed);
        if (needed.MountTarget.Length == 0)
        {
            var gap = $"the former content of {changed.Title()} is for PostgreSQL {needed.Major}";
            return VersionChanges.RequireStopped(service, gap, "undo", needed);
        }

        // The service has that version already, so only the data is left to swap.
        if (service.Spec.Task.Container.Image == needed.Image && mount.Target == needed.MountTarget)
        {
            return null;
        }

        rows.Remove(undo);
        rows.Insert(0, undo);
        plan.Upgrade = VersionChanges.Between(change, ServerVersions.Of(service.Spec, mount, present.Major), needed);
        plan.Upgrade.ServiceId = service.Id;
        var time = (changed.Progress.FormerTime ?? changed.Progress.EndedAt).ToDateTimeOffset();
        return new(
            RestoreWarningKind.OtherVersion,
            $"{change.ServiceName} returns to PostgreSQL {needed.Major} and to its data of {time:u}; it loses "
            + $"all that was written since, which is set aside with the data of version {present.Major}");
    }

    /// <summary>The first rows of the upgrades and undos that have succeeded, oldest first.</summary>
    public static IEnumerable<VolumeRestore> SwitchesIn(StoreView view) => view.All<VolumeRestore>()
        .Where(row => row is { Plan.Upgrade: not null, Progress.HasSwitched: true })
        .OrderBy(row => row.Progress.Sequence);

    // The other rows of an upgrade have directories of the same server.
    private static void RequireWhole(StoreView view, VolumeRestore first, List<VolumeRestore> undone)
    {
        var serverId = first.Plan.Upgrade.ServiceId;
        var own = RestoreFacts.GroupOf(view, first).FindAll(row => row.Progress.UserIds.Contains(serverId));
        if (own.Find(row => !row.ChangesNode() && !RestoreFacts.HasSetAside(view, row)) is { } gone)
        {
            throw UseCaseException.Precondition($"the server needs the deleted former content of {gone.Title()}");
        }

        if (own.Except(undone).FirstOrDefault() is { } left)
        {
            throw UseCaseException.Precondition($"--only: the server also needs the former content of {left.Title()}");
        }
    }

    private static List<VolumeRestore> Since(StoreView view, VolumeRestore row) =>
    [
        .. VersionChanges.RowsOf(view, row.Volume)
            .Where(other => other.TargetNodeId == row.TargetNodeId && other.Progress.Sequence >= row.Progress.Sequence),
    ];

    private static void RequireSameVersion(StoreView view, VolumeRestore row)
    {
        if (Since(view, row) is not [var first, ..] later)
        {
            return;
        }

        var needed = VersionChanges.Of(first)!.Former.Major;
        if (needed != VersionChanges.Of(later[^1])!.Next.Major)
        {
            throw UseCaseException.Precondition(
                $"the former content of {row.Title()} is for PostgreSQL {needed}; "
                + $"run \"swarmctl backup undo {RestoreFacts.Shorten(later[^1].GroupId())}\" first");
        }
    }
}
