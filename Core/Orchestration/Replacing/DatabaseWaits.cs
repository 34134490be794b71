using SwarmOrleans.Contracts;

namespace SwarmOrleans.Orchestration;

/// <summary>The tasks that agents hold back, because each would be a second server on a database (VOL-15).</summary>
internal static class DatabaseWaits
{
    /// <summary>Stops the predecessors that such tasks wait for, which makes their update stop-first.</summary>
    public static void Run(Workspace work)
    {
        foreach (var wait in work.Progress.DatabaseWaits.Where(wait => wait.PredecessorId.Length > 0).ToList())
        {
            if (work.Find(wait.TaskId) is not { } task || task.HasEnded())
            {
                work.Progress.DatabaseWaits.Remove(wait);
            }
            else if (OverlapStep.IsStaying(work, task) && work.Find(wait.PredecessorId) is { } old && old.IsWanted())
            {
                work.Stop(old, TaskState.Shutdown, "its replacement waits for the same database files");
                var rollout = work.EditService().Rollout ??= new RolloutStatus();
                rollout.Warning = $"{VolumeLocation.TitleOf(wait.Files.Volume)} has a database, "
                    + "so the update falls back to stop-first";
            }
        }
    }

    /// <summary>Null unless a task waits for the database of another slot.</summary>
    public static Hold? HoldOf(ServiceProgress? progress, Func<string, SwarmTask?> findTask)
    {
        foreach (var wait in progress?.DatabaseWaits ?? [])
        {
            var task = findTask(wait.TaskId);
            if (wait.PredecessorId.Length == 0 && task is { Status.WaitsForVolume: true } && task.IsWanted())
            {
                var text = Describe(wait);
                return new Hold { Kind = Hold.Types.Kind.DatabaseInUse, Text = text, ExampleTaskId = task.Id };
            }
        }

        return null;
    }

    /// <summary>Why a release that began then has failed; null if it has not.</summary>
    public static string? FailureOf(ServiceInput input, DateTimeOffset releasedAt) =>
        input.Now >= releasedAt + PlacementWaits.Patience
            ? HoldOf(input.Progress, id => input.Tasks.FirstOrDefault(task => task.Id == id))?.Text
            : null;

    public static string Describe(DatabaseWait wait) =>
        $"{VolumeLocation.TitleOf(wait.Files.Volume)} has the database of service {wait.Owner}, which a second "
        + "server would corrupt; give each server a volume of its own";
}
