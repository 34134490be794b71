using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Objects;
using SwarmOrleans.Store;

namespace SwarmOrleans.Control.Backups;

/// <summary>Changes a server's version in the transaction that makes its new data count (BAK-71). Pure.</summary>
internal static class UpgradeSwitch
{
    /// <summary>Why an undecided upgrade must fail; null if it can go on.</summary>
    public static string? ConflictOf(RestoreDraft draft)
    {
        if (draft.Plan.Upgrade is not { } upgrade || draft.Outcome != RestoreProgress.Types.Outcome.Undecided)
        {
            return null;
        }

        if (draft.View.Find<Service>(upgrade.ServiceId) is not { PendingDelete: false } service)
        {
            return $"service {upgrade.ServiceName} has been removed";
        }

        var isSame = ServerVersions.MountOf(service.Spec, upgrade)?.Target == upgrade.Former.MountTarget
            && service.Spec.Task.Container.Image == upgrade.Former.Image;
        return isSame ? null : $"service {upgrade.ServiceName} has been changed";
    }

    /// <summary>No task of the former version remains, so there is no rollout that could fail and go back.</summary>
    public static void Apply(RestoreDraft draft)
    {
        if (draft.Plan.Upgrade is not { } upgrade)
        {
            return;
        }

        var view = draft.View;
        var stored = view.Find<Service>(upgrade.ServiceId)!;
        var service = draft.Edit(stored);
        service.SpecVersion = stored.Meta.Version.Clone();
        service.UpdateStatus = null;
        service.Rollout = null;
        foreach (var spec in HistoryOf(draft, stored).Append(service.PreviousSpec).Append(service.Spec))
        {
            ServerVersions.Apply(view, spec, upgrade);
        }

        foreach (var task in view.Tasks.OfService(stored.Id).Where(task => task.DesiredState < TaskState.Shutdown))
        {
            draft.Edit(task).DesiredState = task.NodeId.Length == 0 ? TaskState.Remove : TaskState.Shutdown;
        }

        if (upgrade.Next.ImageLabel.Length > 0)
        {
            draft.Plan.NextSteps.Add(
                $"From now on, its file needs PostgreSQL {upgrade.Next.Major} and the mount at "
                + $"{upgrade.Next.MountTarget}. Deploy it to apply any other change.");
        }
    }

    /// <summary>The backups so far are of another version, so a recovery could not use them.</summary>
    public static void RequestBackups(RestoreDraft draft)
    {
        if (draft.Plan.Upgrade is null || !draft.HasSucceeded)
        {
            return;
        }

        var view = draft.View;
        var projects = draft.Rows[0].Progress.Projects;
        var units = BackupUnits.Of(view).Where(unit => unit.Gap == BackupGap.None && IsConcerned(unit));
        foreach (var record in units.Select(unit => view.Find<BackupRecord>(unit.Id)).OfType<BackupRecord>())
        {
            BackupWrites.Request(view, draft.Edit(record));
        }

        // A project is restored from a run that has all its volumes.
        bool IsConcerned(BackupUnit unit) => unit.Services.Any(service =>
            service.Id == draft.Plan.Upgrade.ServiceId || projects.Contains(ProblemObjects.StackOf(service)));
    }

    // A rollback of the application must not bring back a version that cannot open the data.
    private static IEnumerable<ServiceSpec> HistoryOf(RestoreDraft draft, Service service)
    {
        var view = draft.View;
        var released = view.ReleasesOf(ProblemObjects.StackOf(service))
            .Select(release => view.Find<ReleaseSpecs>(release.Id))
            .OfType<ReleaseSpecs>()
            .SelectMany(specs => draft.Edit(specs).Services)
            .Select(entry => entry.Spec)
            .Where(spec => spec.Annotations.Name == service.Spec.Annotations.Name);
        var revisions = view.Find<ServiceProgress>(service.Id) is { } progress ? draft.Edit(progress).Revisions : [];
        return released.Concat(revisions.Select(revision => revision.Spec));
    }
}
