using SwarmOrleans.Contracts;
using SwarmOrleans.Contracts.Databases;
using SwarmOrleans.Orchestration.Objects;
using SwarmOrleans.Orchestration.Slots;
using Verdict = SwarmOrleans.Contracts.DataCheck.Types.Verdict;

namespace SwarmOrleans.Orchestration.Volumes;

/// <summary>Records which images have changed a service's data, since their tasks do not last (REL-30).</summary>
internal static class DataWriterStep
{
    private const int MaxWriters = 10;

    public static void Run(Workspace work)
    {
        if (work.Service.IsJob() || !DataMounts.Of(work.Service.Spec.Task).Any())
        {
            return;
        }

        var writers = work.Progress.DataWriters;
        foreach (var task in work.Tasks.Where(IsTelling).InTime())
        {
            var writer = writers.FirstOrDefault(other => other.Image == task.Spec.Container.Image);
            if (writer is null && (task.IsWanted() || writers.Count < MaxWriters))
            {
                writer = new DataWriter { Image = task.Spec.Container.Image };
                writers.Add(writer);
            }

            if (writer is not null)
            {
                Note(writer, task, work);
            }
        }

        while (writers.Count > MaxWriters)
        {
            writers.RemoveAt(0);
        }
    }

    /// <summary>Where others write too, a change is not blamed on a program that the shell could not run.</summary>
    public static bool HasChangedData(Workspace work, SwarmTask task)
    {
        var status = task.Lifecycle()?.LastExit?.Code ?? task.Status?.Container?.ExitCode;
        return task.Status?.DataCheck?.Verdict == Verdict.Changed && !(status is 126 or 127 && SharesData(work, task));
    }

    /// <summary>Whether another slot writes to one of the task's volumes on its node.</summary>
    public static bool SharesData(Workspace work, SwarmTask task) => DataMounts.Of(task.Spec)
        .SelectMany(mount => work.VolumeRows(LocalMounts.SourceOf(mount, task, null)))
        .OfType<VolumeClaim>()
        .Where(claim => claim.NodeId == task.NodeId && claim.Role == VolumeClaim.Types.Role.Writer)
        .Any(claim => claim.Slot != task.Slot || claim.Service != task.ServiceAnnotations.Name);

    private static bool IsTelling(SwarmTask task) =>
        task.Spec.Container is not null && (Serves(task) || task.Status?.DataCheck?.Verdict > Verdict.Unknown);

    private static bool Serves(SwarmTask task) => task.IsWanted() && task.IsServing();

    private static void Note(DataWriter writer, SwarmTask task, Workspace work)
    {
        writer.ServerVersion = task.Status.ServerVersion;
        var verdict = task.Status.DataCheck?.Verdict;
        var hasWritten = HasChangedData(work, task) || (Serves(task) && writer.ServerVersion.Length > 0);
        if (hasWritten && writer.Since is null)
        {
            writer.TaskId = task.Id;
            writer.Since = task.Meta?.CreatedAt;
        }
        else if (!hasWritten && verdict == Verdict.Unchanged && writer.TaskId == task.Id)
        {
            Forget(writer);
        }

        if (!Serves(task))
        {
            return;
        }

        // The user has gone back, and the earlier image can read the data.
        var writers = work.Progress.DataWriters;
        foreach (var other in writers.Where(other => other.Since is not null && other.Since < task.Meta?.CreatedAt))
        {
            var isNewer = ServerSeries.IsOlder(writer.ServerVersion, other.ServerVersion);
            if (isNewer || writers.IndexOf(other) > writers.IndexOf(writer))
            {
                Forget(other);
            }
        }
    }

    private static void Forget(DataWriter writer)
    {
        writer.TaskId = "";
        writer.Since = null;
    }
}
