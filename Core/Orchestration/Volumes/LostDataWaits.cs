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

    private static bool LacksData(ServiceInput input, SwarmTask task) =>
        LocalMounts.SourcesOf(task, input.FindNode(task.NodeId))
            .SelectMany(input.VolumeRows)
            .OfType<VolumeCopy>()
            .Where(copy => copy.NodeId == task.NodeId)
            .Any(copy => copy.IsReplaced() || (copy.Expected is { } expected && expected.Id != copy.Identity?.Id));
}
