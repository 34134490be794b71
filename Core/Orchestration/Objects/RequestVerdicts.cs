using SwarmOrleans.Contracts;
using State = SwarmOrleans.Contracts.RequestVerdict.Types.State;

namespace SwarmOrleans.Orchestration.Objects;

/// <summary>Tells how the verdict on a service's requests stands (REL-14). Pure.</summary>
public static class RequestVerdicts
{
    /// <summary>With the value false, requests decide none of the service's releases.</summary>
    public const string Label = SettingLabels.Prefix + "judge-requests";

    /// <summary>With the value false, no old task waits for the verdict, and no visitor is diverted.</summary>
    public const string StandbyLabel = SettingLabels.Prefix + "standby";

    /// <summary>The verdict on the tasks of the service's spec; null if they are not judged.</summary>
    public static RequestVerdict? Of(Service? service) =>
        service?.RequestVerdict is { } verdict && verdict.SpecVersion <= service.SpecVersion?.Index && IsJudged(service)
            ? verdict
            : null;

    /// <summary>Its rollout and its release cannot end yet.</summary>
    public static bool IsOpen(Service service) => Of(service)?.State is State.Watching or State.Failing;

    /// <summary>Its pages have failed, and have not recovered.</summary>
    public static bool HasFailed(Service? service) => Of(service)?.State == State.Failed;

    /// <summary>For the user who waits while its pages fail.</summary>
    public static string DescribeWait(RequestVerdict verdict)
    {
        if (verdict.IsInMaintenance)
        {
            return $"{verdict.Reason}; waiting for visitors: end the maintenance, or allow your address and visit them";
        }

        var end = verdict.WaitUntil?.ToDateTimeOffset();
        var until = end is null ? "" : FormattableString.Invariant($" until {end:HH:mm:ss} UTC");
        var meanwhile = verdict.IsDiverted ? "; the old version answers the visitors" : "";
        return $"{verdict.Reason}; waiting for them to recover{until}{meanwhile}";
    }

    internal static bool FailsRequests(Service? service) => Of(service)?.State is State.Failing or State.Failed;

    /// <summary>The same, for tasks that its release has made.</summary>
    internal static bool NewTasksFail(Service? service) =>
        FailsRequests(service) && !service!.RequestVerdict.IsUnchanged;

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
            service.RequestVerdict = Reopened(service.RequestVerdict);
        }
    }

    internal static RequestVerdict Reopened(RequestVerdict verdict) =>
        new(verdict) { State = State.Failing, FailingSince = null };

    internal static bool IsJudged(Service service) => service.Spec.IsRouted() && !IsOff(service, Label);

    internal static bool AllowsStandby(Service service) => !IsOff(service, StandbyLabel);

    private static bool IsOff(Service service, string label) =>
        bool.TryParse(service.Spec.Annotations.Labels.GetValueOrDefault(label), out var isOn) && !isOn;
}
