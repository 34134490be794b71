using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Objects;
using SwarmOrleans.Orchestration.Assessing;
using SwarmOrleans.Orchestration.Objects;
using SwarmOrleans.Store;
using SwarmOrleans.Web.Routes;
using SwarmOrleans.Web.Tasks;
using Kind = SwarmOrleans.Contracts.Hold.Types.Kind;
using UpdateState = SwarmOrleans.Contracts.UpdateStatus.Types.UpdateState;

namespace SwarmOrleans.Web.Swarm;

/// <summary>A service's entry in the overview.</summary>
public sealed class ServiceSummary(Service service, ListServiceStatusesResponse.Types.ServiceStatus status)
{
    public Service Service => service;

    public string Name => service.Spec.Annotations.Name;

    /// <summary>Its stack or Compose project; empty for none.</summary>
    public string Stack => StackOf(service);

    /// <summary>Without those that are to stop, as one on a node that is down.</summary>
    public ulong Running { get; init; }

    public ulong Desired => status.DesiredTasks;

    public Tally Tasks { get; init; } = new();

    /// <summary>Those whose containers run, ready or not, on nodes that are not down.</summary>
    public IReadOnlyList<SwarmTask> LiveTasks { get; init; } = [];

    /// <summary>The names of the nodes that are down, and have its tasks.</summary>
    public IReadOnlyList<string> DownNodes { get; init; } = [];

    public IReadOnlyList<ServiceAddress> Addresses { get; init; } = [];

    /// <summary>A task has ended, and its restart policy starts no other.</summary>
    public bool HasGivenUp { get; init; }

    public bool HasCompleted => Rest == "completed";

    public string Image => service.Spec.Task?.Container?.Image ?? "";

    public string Mode => service.Spec.ModeCase switch
    {
        ServiceSpec.ModeOneofCase.Global => "global",
        ServiceSpec.ModeOneofCase.ReplicatedJob => "job",
        ServiceSpec.ModeOneofCase.GlobalJob => "global job",
        _ => "",
    };

    /// <summary>The operation in progress, or the reason it is blocked; empty if there is none.</summary>
    public string Doing => service.PendingDelete ? "is being removed" : Wait ?? service.UpdateStatus?.State switch
    {
        UpdateState.Updating => service.Canary is null ? "is being updated" : $"canary at {service.CanaryPercent()}%",
        UpdateState.Paused => "update paused",
        UpdateState.RollbackStarted => "is being rolled back",
        UpdateState.RollbackPaused => "rollback paused",
        _ => "",
    };

    /// <summary>Why it rightly runs no task, such as <c>completed</c>; null if it should run some.</summary>
    public string? Rest { get; init; }

    /// <summary>Ports that the swarm publishes for it, as <c>8080</c>.</summary>
    public IEnumerable<PortConfig> Ports => (service.Endpoint?.Ports ?? []).Where(p => p.PublishedPort > 0);

    private string? Wait =>
        Holds.Of(service).Find(hold => hold.Kind is Kind.Recovery or Kind.StartOrder or Kind.Dependency)?.Text;

    public static ServiceSummary Of(Service service, StoreView view)
    {
        // Nothing that is shown depends on the time.
        var assessment = view.Assess(service, DateTimeOffset.MaxValue);
        var tasks = view.Tasks.OfService(service.Id);
        var tally = new Tally();
        foreach (var task in tasks)
        {
            tally.Add(TaskConditions.Of(task, view));
        }

        var status = ReplicaCounts.Of(assessment);
        var nodes = tasks.Select(task => task.NodeId).Distinct().Select(view.Find<Node>).OfType<Node>();
        var down = nodes.Where(TaskFacts.IsDown).ToDictionary(node => node.Id, node => node.DisplayName());
        var reported = tasks.Where(task => task.HasLiveContainer()).ToList();
        var live = reported.FindAll(task => !down.ContainsKey(task.NodeId));
        return new ServiceSummary(service, status)
        {
            Tasks = tally,
            Running = status.RunningTasks,
            Rest = RestOf(assessment, tally, live.Count, reported.Count),
            LiveTasks = live,
            DownNodes = [.. down.Values],
            Addresses = ServiceAddress.Of(service, view.IngressConfig?.Spec),
            HasGivenUp = assessment.Slots.Any(slot => slot.Obstacle == SlotObstacle.NotRestarted),
        };
    }

    /// <summary>The service's stack or Compose project; empty for none.</summary>
    public static string StackOf(Service service) =>
        service.Spec.Annotations.Labels.GetValueOrDefault("com.docker.stack.namespace", "");

    private static string? RestOf(ServiceAssessment assessment, Tally tally, int liveTasks, int reportedTasks)
    {
        var service = assessment.Service;
        if (assessment.FindHold(Kind.Stopped) is not null && tally[TaskCondition.Running] == 0)
        {
            if (liveTasks > 0)
            {
                return "stopping";
            }

            return reportedTasks > 0 ? "stop unconfirmed" : "stopped";
        }

        if (tally.Total > 0 || service.PendingDelete)
        {
            return null;
        }

        if (assessment.Slots.Count == 0)
        {
            return service.Spec.Schedule is null ? null : "scheduled";
        }

        return assessment.Slots.All(slot => slot.Phase == SlotPhase.Completed) ? "completed" : null;
    }
}
