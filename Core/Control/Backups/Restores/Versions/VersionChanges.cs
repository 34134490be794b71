using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Calls;
using SwarmOrleans.Control.Objects;
using SwarmOrleans.Store;

namespace SwarmOrleans.Control.Backups;

/// <summary>
/// Knows which server version a volume's files have needed at each time. An upgrade changes that, and so does a
/// restore or an undo that crosses one (BAK-122). Refusals are <see cref="UseCaseException"/>s. Pure.
/// </summary>
internal static class VersionChanges
{
    /// <summary>The versions of a row's former and restored content; null if they are the same.</summary>
    public static DatabaseUpgrade? Of(VolumeRestore row) =>
        row.Progress is { HasSwitched: true } progress ? row.Plan?.Upgrade ?? progress.VersionChange : null;

    /// <summary>The rows that have changed a volume's version, oldest first.</summary>
    public static IEnumerable<VolumeRestore> RowsOf(StoreView view, string volume) => view.All<VolumeRestore>()
        .Where(row => row.Volume == volume && Of(row) is not null)
        .OrderBy(row => row.Progress.Sequence);

    /// <summary>Refuses files on which the present version would fail or start empty, and notes their own.</summary>
    public static RestoreWarning? RequireReadable(StoreView view, VolumeRestore row)
    {
        var later = RowsOf(view, row.Volume)
            .Where(other => ContentHistory.SwapOf(other).Seconds > row.Snapshot.Time?.Seconds)
            .Select(other => Of(other)!)
            .ToList();
        if (later is not [var first, ..] || first.Former.Major == later[^1].Next.Major)
        {
            return null;
        }

        row.Progress.VersionChange = Between(first, later[^1].Next, first.Former);
        var service = view.FindByName<Service>(first.ServiceName);
        if (service?.Spec.Task.Container?.Image == first.Former.Image)
        {
            return null;
        }

        var gap = $"backup {BackupNames.ShortId(row.Snapshot)} has the files of PostgreSQL {first.Former.Major}, "
            + $"and {first.ServiceName} has since changed to version {later[^1].Next.Major}";
        return RequireStopped(service, gap, "restore", first.Former);
    }

    /// <summary>Notes a replay of another version than the server has last run, as after an upgrade by hand.</summary>
    public static void NoteReplay(StoreView view, VolumeRestore row)
    {
        var wanted = row.Snapshot.Wal.Server;
        var stream = ReplayRules.StreamsOf(view, row.Volume).Find(stream => row.ClaimIds.Contains(stream.ClaimId));
        var isNoted = row.Progress.VersionChange is not null;
        if (isNoted || stream?.Server is not { } present || present.Major == wanted.Major)
        {
            return;
        }

        var user = view.Find<VolumeClaim>(stream.ClaimId) is { } claim ? MountUser.Of(view, claim) : null;
        if (user is not { Service: { } service, Mount: { } mount })
        {
            return;
        }

        row.Progress.VersionChange = new DatabaseUpgrade
        {
            ServiceName = stream.Service,
            MountSource = mount.Source,
            Former = service.Spec.Task.Container.Image == present.Image
                ? ServerVersions.Of(service.Spec, mount, present.Major)
                : new ServerVersion { Major = present.Major },
            Next = new ServerVersion { Major = wanted.Major },
        };
    }

    /// <summary>A change of the same server between two other versions.</summary>
    public static DatabaseUpgrade Between(DatabaseUpgrade other, ServerVersion former, ServerVersion next) => new()
    {
        ServiceName = other.ServiceName,
        MountSource = other.MountSource,
        Former = former.Clone(),
        Next = next.Clone(),
    };

    /// <summary>Refuses files of another version unless their service is stopped, and says what they need.</summary>
    public static RestoreWarning RequireStopped(Service? service, string gap, string verb, ServerVersion needed)
    {
        var mount = needed.MountTarget.Length > 0 ? $"at {needed.MountTarget}" : "of that time";
        var step = $"deploy version {needed.Major} with the mount {mount}";
        if (service is not null && !service.IsStopped())
        {
            throw UseCaseException.Precondition(
                $"{gap}; run \"swarmctl service stop {service.Spec.Annotations.Name}\", {verb} again, and then {step}");
        }

        return new(RestoreWarningKind.OtherVersion, $"{gap}; before you start it, {step}");
    }
}
