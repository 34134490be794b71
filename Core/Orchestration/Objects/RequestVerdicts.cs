using SwarmOrleans.Contracts;
using State = SwarmOrleans.Contracts.RequestVerdict.Types.State;

namespace SwarmOrleans.Orchestration.Objects;

/// <summary>Opens the verdict on a service's requests, and tells how it stands (REL-14). Pure.</summary>
public static class RequestVerdicts
{
    /// <summary>With the value false, requests decide none of the service's releases.</summary>
    public const string Label = NodeCapabilities.SettingLabelPrefix + "judge-requests";

    private const int MaxBaselineVersions = 16;

    /// <summary>The verdict on the tasks of the service's spec; null if they are not judged.</summary>
    public static RequestVerdict? Of(Service? service) =>
        service?.RequestVerdict is { } verdict && verdict.SpecVersion <= service.SpecVersion?.Index && IsJudged(service)
            ? verdict
            : null;

    /// <summary>Its rollout and its release cannot end yet.</summary>
    public static bool IsOpen(Service service) => Of(service)?.State is State.Watching or State.Failing;

    /// <summary>Its new tasks have failed their requests, and have not recovered.</summary>
    public static bool HasFailed(Service? service) => Of(service)?.State == State.Failed;

    internal static bool FailsRequests(Service? service) => Of(service)?.State is State.Failing or State.Failed;

    /// <summary>Opens the verdict for a release.</summary>
    /// <param name="stored">The service before it; null for a new one.</param>
    /// <param name="next">The service after it, which is modified.</param>
    /// <param name="tasks">Its tasks.</param>
    /// <param name="inheritsRoute">It is new, and another service has had one of its routes.</param>
    internal static void Open(Service? stored, Service next, IEnumerable<SwarmTask> tasks, bool inheritsRoute)
    {
        if (!IsJudged(next) || IsOpen(next) || HasFailed(next))
        {
            return;
        }

        if (stored is not null && RolloutRules.HaveSameTasks(stored.Spec, next.Spec))
        {
            next.RequestVerdict = null;
            return;
        }

        // A version that has failed or is overtaken sets no standard, and an untested one lowers none.
        var last = Of(stored);
        var versions = tasks.Where(task => task.IsWanted()).Select(task => task.SpecVersion?.Index ?? 0);
        inheritsRoute |= last is { InheritsRoute: true, State: State.Watching or State.Failing or State.Failed };
        var baseline = last?.State switch
        {
            _ when inheritsRoute => [],
            State.Watching or State.Failing or State.Failed when last.BaselineVersions.Count > 0 =>
                last.BaselineVersions,
            State.Untested => versions.Concat(last.BaselineVersions),
            _ => versions,
        };
        next.RequestVerdict = new RequestVerdict
        {
            SpecVersion = next.SpecVersion.Index,
            InheritsRoute = inheritsRoute,
            BaselineVersions = { baseline.Distinct().Order().TakeLast(MaxBaselineVersions) },
        };
    }

    /// <summary>A verdict stays through the changes that keep the service's tasks.</summary>
    internal static void Carry(Service? stored, Service next)
    {
        var stays = Of(stored) is not null && IsJudged(next) && RolloutRules.HaveSameTasks(stored!.Spec, next.Spec);
        next.RequestVerdict = stays ? stored!.RequestVerdict.Clone() : null;
    }

    /// <summary>The tasks of a resumed update get another deadline.</summary>
    internal static void Reopen(Service service)
    {
        if (FailsRequests(service))
        {
            service.RequestVerdict.State = State.Failing;
            service.RequestVerdict.FailingSince = null;
        }
    }

    internal static bool IsJudged(Service service)
    {
        var isOff = bool.TryParse(service.Spec.Annotations.Labels.GetValueOrDefault(Label), out var isOn) && !isOn;
        return service.Spec.IsRouted() && !isOff;
    }
}
