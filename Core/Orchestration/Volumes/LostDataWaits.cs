using SwarmOrleans.Contracts;
using SwarmOrleans.Orchestration.Objects;
using SwarmOrleans.Orchestration.Slots;

namespace SwarmOrleans.Orchestration.Volumes;

/// <summary>The tasks that agents hold back, because their data is gone or has been replaced (VOL-31). Pure.</summary>
internal static class LostDataWaits
{
    // A node needs a moment to report data that has just been put back.
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(5);

    /// <summary>Why a release that began then has failed; null if it has not. Only a user can end that wait.</summary>
    public static string? FailureOf(ServiceInput input, DateTimeOffset releasedAt)
    {
        if (input.Now < releasedAt + Patience || input.UsesLockedVolume is not null)
        {
            return null;
        }

        var waiting = input.Tasks.Where(task => task.IsWanted() && task.Status is { WaitsForVolume: true });
        return waiting.Where(task => LacksData(input, task)).InTime().FirstOrDefault()?.Status.Err;
    }

    /// <summary>Whether an update's task would mount a directory in which the running one has data.</summary>
    public static bool NeedsCheck(Workspace work, SwarmTask task) =>
        SharedDirectoriesOf(work, task).Any() && work.NodeOf(task).RunsSwarmd();

    /// <summary>Why the running task must not stop for an update; null if its successor finds the data.</summary>
    public static string? RefusalOf(Workspace work, SwarmTask task)
    {
        var replaced = SharedDirectoriesOf(work, task).SelectMany(work.VolumeRows)
            .OfType<VolumeCopy>()
            .FirstOrDefault(copy => copy.NodeId == task.NodeId && copy.IsReplaced());

        // A container that has ended no longer holds the directory, so nothing is gained by keeping its task.
        if (replaced is null || !task.HasLiveContainer())
        {
            return null;
        }

        var place = $"{replaced.Volume} --node {work.NodeOf(task)!.DisplayName()}";
        return $"{VolumeNames.TitleOf(replaced.Volume)} is no longer the directory with its data, so the running task "
            + "is kept; put the former directory back, restore its backup with "
            + $"\"swarmctl volume restore {place} --from-backup latest --force\" if it has one, "
            + $"or accept it as it is with \"swarmctl volume claim {place}\"";
    }

    private static IEnumerable<string> SharedDirectoriesOf(Workspace work, SwarmTask task)
    {
        var next = work.Service.Spec.Task;
        var paths = DataMounts.Of(task.Spec).Select(mount => mount.Source).Where(LocalMounts.IsBind)
            .Intersect(DataMounts.Of(next).Select(mount => mount.Source));
        return VolumeDemand.ConfiguredPolicyOf(next, work.Cluster) == VolumeAffinity.Require ? paths : [];
    }

    private static bool LacksData(ServiceInput input, SwarmTask task) =>
        LocalMounts.SourcesOf(task, input.FindNode(task.NodeId))
            .SelectMany(input.VolumeRows)
            .OfType<VolumeCopy>()
            .Where(copy => copy.NodeId == task.NodeId)
            .Any(copy => copy.IsReplaced() || (copy.Expected is { } expected && expected.Id != copy.Identity?.Id));
}
