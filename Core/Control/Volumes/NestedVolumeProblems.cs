using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Objects;
using SwarmOrleans.Control.Problems;
using SwarmOrleans.Orchestration.Objects;
using Severity = SwarmOrleans.Contracts.Problem.Types.Severity;

namespace SwarmOrleans.Control.Volumes;

/// <summary>The problem of an image's VOLUME below a mount, whose data is not in that mount (VOL-21). Pure.</summary>
internal static class NestedVolumeProblems
{
    public static void Add(Assessment assessment, Service service, List<SlotAssessment> slots)
    {
        var task = slots.Find(slot => slot.Task.Status?.NestedVolumes.Count > 0 && !slot.Task.HasEnded())?.Task;
        if (task?.Spec.Container is not { } container
            || AnonymousVolumes.MountAbove(container, task.Status.NestedVolumes[0]) is not { } mount)
        {
            return;
        }

        var paths = string.Join(", ", task.Status.NestedVolumes);
        var title = VolumeNames.TitleOf(LocalMounts.SourceOf(mount, task, null));
        var fate = task.Spec.Project is null ? ", and is lost when the task is replaced" : "";
        var remedy = Remedy.Manual(
            $"copy the data out of the running task, then mount a volume at {paths} itself; "
            + "an anonymous one will do if the data is disposable");
        var cause = $"its image declares {paths} as a volume, so that data is not in {title}{fate}";
        assessment.Add(
            new Symptom(ProblemKinds.NestedVolume, Severity.Warning, ProblemObjects.Of(service), cause, remedy));
    }
}
