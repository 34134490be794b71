using System.Globalization;
using SwarmOrleans.Contracts;
using SwarmOrleans.Orchestration.Assessing;
using SwarmOrleans.Orchestration.Objects;
using SwarmOrleans.Orchestration.Placing;
using SwarmOrleans.Orchestration.Releases;
using SwarmOrleans.Orchestration.Slots;
using SwarmOrleans.Orchestration.Volumes;
using Phase = SwarmOrleans.Contracts.TaskExplanation.Types.Phase;

namespace SwarmOrleans.Orchestration.Explaining;

/// <summary>Explains why a service has not converged. Pure.</summary>
public static class ServiceExplainer
{
    /// <summary>Maximum number of reasons that are listed.</summary>
    public const int MaxReasons = 20;

    // A service has a few spec versions at once. Should there be more, the note that the scheduler left on the task has to do.
    private const int MaxLooks = 8;

    /// <summary>The reasons why the service is not yet as its spec says.</summary>
    public static ServiceExplanation Explain(Service service, ExplainInput input)
    {
        var tasks = input.TasksOfService(service.Id);
        var work = new Workspace(new ServiceInput
        {
            Service = service,
            ServiceId = service.Id,
            Progress = input.FindProgress(service.Id),
            Cluster = input.Cluster,
            Tasks = tasks,
            FindNode = input.FindNode,
            AllNodes = input.AllNodes,
            FindNetwork = input.FindNetwork,
            Now = input.Now,
            Ids = RandomIdSource.Secure,
        });
        var assessment = ServiceAssessor.Assess(work);
        var wanted = tasks.Where(t => t.IsWanted() && !t.HasEnded()).ToList();
        var pending = wanted.FindAll(t => t.Observed() < TaskState.Assigned);
        var explanation = new ServiceExplanation
        {
            ServiceId = service.Id,
            Name = service.Spec.Annotations.Name,
            Desired = Desired(service, assessment),
            Running = (ulong)assessment.Slots.Count(slot => slot.IsServing),
            Starting = (ulong)assessment.Slots.Count(slot => slot.Phase == SlotPhase.Starting),
            Pending = (ulong)pending.Count,
            Outdated = (ulong)wanted.Count(work.IsDirty),
            WaitsFor = service.WaitsFor,
            UpdateStatus = service.UpdateStatus,
            Holds = { ServiceHolds.Of(work, assessment) },
        };
        if (explanation.Running > 0 && assessment.FindHold(Hold.Types.Kind.Stopped) is { } stop)
        {
            stop.Text = "the service was told to stop, but its containers are still stopping or were started by hand; "
                + $"run \"swarmctl service stop {explanation.Name}\" or \"swarmctl service start {explanation.Name}\"";
        }

        explanation.Holds.AddRange(CapacityHold.Of(work, input));
        if (pending.Count > 0 && LostAttachments.Of(pending[0], input) is { } attached)
        {
            explanation.Holds.Add(attached.HoldOn(pending[0]));
        }

        AddPending(explanation, pending, input);
        var ofNodes = assessment.Slots.FirstOrDefault(slot => slot.Obstacle == SlotObstacle.Unconfirmed) is { } away
            ? TaskPhases.WhyUnconfirmed(work.NodeOf(away.Task)!)
            : NoEligibleNodeReason(service, explanation, input);
        explanation.Summary = Summarize(explanation, service.IsPerNode(), ofNodes);
        return explanation;
    }

    private static ulong Desired(Service service, ServiceAssessment assessment) => service.Spec.ModeCase switch
    {
        _ when service.PendingDelete => 0,
        ServiceSpec.ModeOneofCase.Replicated => service.Spec.Replicated.Replicas + service.CanaryReplicas(),
        ServiceSpec.ModeOneofCase.ReplicatedJob => service.Spec.ReplicatedJob.MaxConcurrent,
        _ => assessment.Desired - (ulong)assessment.Slots.Count(slot => slot.IsFrozen),
    };

    private static void AddPending(ServiceExplanation explanation, List<SwarmTask> pending, ExplainInput input)
    {
        var reasons = new Reasons(input);
        var groups = pending.GroupBy(t => (Phase: TaskExplainer.PhaseOf(t), Reason: reasons.Of(t)))
            .OrderByDescending(g => g.Count()).ThenBy(g => g.Key.Reason, StringComparer.Ordinal).ToList();
        explanation.PendingTasks.AddRange(groups.Take(MaxReasons).Select(g => new PendingTasks
        {
            Reason = g.Key.Reason,
            Phase = g.Key.Phase,
            Tasks = (ulong)g.Count(),
            ExampleTaskId = g.Select(t => t.Id).Min(StringComparer.Ordinal),
        }));
        explanation.PendingLeftOff = (ulong)groups.Skip(MaxReasons).Sum(g => g.Count());
    }

    // Worth knowing, but not what the service waits for.
    private static bool IsInformational(Hold hold, bool isPerNode) => hold.Kind switch
    {
        Hold.Types.Kind.EndlessRestarts => hold.Count == 0,
        Hold.Types.Kind.UnequippedNodes => !isPerNode,
        Hold.Types.Kind.HealthCheck => true,

        // The reason of the pending tasks says the same.
        Hold.Types.Kind.VolumeLock => true,
        _ => false,
    };

    // A service with one task per node has none, and none that waits, when no node is one of its own: a constraint that is misspelt looks like that.
    private static string NoEligibleNodeReason(Service service, ServiceExplanation explanation, ExplainInput input) =>
        service.IsPerNode() && explanation is { Desired: 0, Holds.Count: 0 }
            ? $"no eligible node: {new NodeEvaluator(new SwarmTask { ServiceId = service.Id, Spec = service.Spec.Task, Endpoint = service.Endpoint, Status = new SwarmTaskStatus() }, input).Explain(0).Text}"
            : "";

    private static string Summarize(ServiceExplanation explanation, bool isPerNode, string ofNodes)
    {
        if (explanation.Holds.FirstOrDefault(h => h.Kind == Hold.Types.Kind.Removal) is { } removal)
        {
            return removal.Text;
        }

        string[] parts =
        [
            explanation.WaitsFor,
            ofNodes,
            explanation.PendingTasks.Count > 0 ? string.Create(CultureInfo.InvariantCulture, $"{explanation.Pending} tasks are unscheduled: {explanation.PendingTasks[0].Reason}") : "",
            explanation.Starting > 0 ? string.Create(CultureInfo.InvariantCulture, $"{explanation.Starting} tasks are starting") : "",
            .. explanation.Holds.Where(h => !IsInformational(h, isPerNode)).Select(h => h.Text),
        ];
        var text = string.Join("; ", parts.Where(p => p.Length > 0));
        return text.Length == 0 ? "the service is up to date" : text;
    }

    /// <summary>Reasons by what tasks ask for, each looked into once.</summary>
    private sealed class Reasons(ExplainInput input)
    {
        private readonly List<(SwarmTask Sample, string Reason)> _known = [];

        public string Of(SwarmTask task)
        {
            if (TaskExplainer.PhaseOf(task) == Phase.Allocating || VolumeMessages.IsWaiting(task))
            {
                return task.Status.Err;
            }

            if (task.NodeId.Length > 0)
            {
                return OnItsNode(task);
            }

            var known = _known.FindIndex(k => k.Sample.SpecVersion?.Index == task.SpecVersion?.Index && Equals(k.Sample.Spec, task.Spec) && Equals(k.Sample.Endpoint, task.Endpoint));
            if (known >= 0)
            {
                return _known[known].Reason;
            }

            if (_known.Count == MaxLooks)
            {
                return task.Status?.Err ?? "";
            }

            var reason = TaskExplainer.Summarize(task, new NodeEvaluator(task, input).Explain(0), "");
            _known.Add((task, reason));
            return reason;
        }

        // Without the node's name, so that what is the same on many nodes is one reason.
        private string OnItsNode(SwarmTask task)
        {
            var placement = new NodeEvaluator(task, input).Explain(1);
            return placement switch
            {
                { Nodes: 0 } => "its preassigned node is not in the swarm",
                { FittingNodes: > 0 } => "its node can run it: the scheduler has not placed it yet",
                _ => $"its node cannot run it: {string.Join("; ", placement.ShownNodes[0].Refusals.Select(r => r.Detail))}",
            };
        }
    }
}
