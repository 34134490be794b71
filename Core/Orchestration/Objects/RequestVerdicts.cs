using SwarmOrleans.Contracts;
using State = SwarmOrleans.Contracts.RequestVerdict.Types.State;

namespace SwarmOrleans.Orchestration.Objects;

/// <summary>Tells how the verdict on a service's requests stands (REL-14). Pure.</summary>
public static class RequestVerdicts
{
    /// <summary>With the value false, neither the swarm's test nor visitors' requests decide its releases.</summary>
    public const string Label = SettingLabels.Prefix + "judge-requests";

    /// <summary>Chooses the pages that the swarm tests in the place of the roots of the routes.</summary>
    public const string PageLabel = SettingLabels.Prefix + "test-page";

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
        var end = verdict.WaitUntil?.ToDateTimeOffset();
        var until = end is null ? "" : FormattableString.Invariant($" until {end:HH:mm:ss} UTC");
        var meanwhile = verdict.IsDiverted ? "; the old version answers the visitors" : "";
        return $"{verdict.Reason}; waiting for a recovery{until}{meanwhile}";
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

    /// <summary>The tasks of a resumed update are tested again, and get another deadline.</summary>
    internal static void Reopen(Service service)
    {
        if (Of(service) is { } verdict)
        {
            service.RequestVerdict = Reopened(verdict);
        }
    }

    internal static RequestVerdict Reopened(RequestVerdict verdict)
    {
        var isFailing = verdict.State is State.Failing or State.Failed;
        return new RequestVerdict(verdict)
        {
            State = isFailing ? State.Failing : State.Watching,
            IsRetry = verdict.State == State.Failed || (isFailing && verdict.IsRetry),
            FailingSince = null,
            EvidenceSince = null,
        };
    }

    /// <summary>During a canary, only its tasks have the version that is judged.</summary>
    internal static bool IsOfJudgedVersion(Service service, SwarmTask task, bool isDirty) =>
        !isDirty && (service.Canary is null || task.IsCanary());

    /// <summary>A manager of the earlier version would neither test a task nor follow a rollback order.</summary>
    internal static bool ManagersCanTest(IEnumerable<Node> nodes) =>
        !nodes.Any(node => node.Role == NodeRole.Manager && node.RunsSwarmd() && node.Level() < ProtocolLevels.Current);

    internal static bool IsJudged(Service service) => service.Spec.IsRouted() && !IsOff(service, Label);

    internal static bool AllowsStandby(Service service) => !IsOff(service, StandbyLabel);

    private static bool IsOff(Service service, string label) =>
        bool.TryParse(service.Spec.Annotations.Labels.GetValueOrDefault(label), out var isOn) && !isOn;
}
