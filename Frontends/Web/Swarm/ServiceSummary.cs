using SwarmOrleans.Contracts;
using UpdateState = SwarmOrleans.Contracts.UpdateStatus.Types.UpdateState;

namespace SwarmOrleans.Web.Swarm;

/// <summary>A service's entry in the overview.</summary>
public sealed class ServiceSummary(Service service, ListServiceStatusesResponse.Types.ServiceStatus status)
{
    public Service Service => service;

    public string Name => service.Spec.Annotations.Name;

    /// <summary>Its stack or Compose project; empty for none.</summary>
    public string Stack => service.Spec.Annotations.Labels.GetValueOrDefault("com.docker.stack.namespace", "");

    /// <summary>Without those that are to stop, as one on a node that is down.</summary>
    public ulong Running => (ulong)Tasks[TaskCondition.Running];

    public ulong Desired => status.DesiredTasks;

    public Tally Tasks { get; init; } = new();

    public string Image => service.Spec.Task?.Container?.Image ?? "";

    public string Mode => service.Spec.ModeCase switch
    {
        ServiceSpec.ModeOneofCase.Global => "global",
        ServiceSpec.ModeOneofCase.ReplicatedJob => "job",
        ServiceSpec.ModeOneofCase.GlobalJob => "global job",
        _ => "",
    };

    /// <summary>The operation in progress, or the reason it is blocked; empty if there is none.</summary>
    public string Doing => service.PendingDelete ? "is being removed" : service.DependencyWait?.Message ?? service.UpdateStatus?.State switch
    {
        UpdateState.Updating => service.Canary is null ? "is being updated" : $"canary at {service.CanaryPercent()}%",
        UpdateState.Paused => "update paused",
        UpdateState.RollbackStarted => "is being rolled back",
        UpdateState.RollbackPaused => "rollback paused",
        _ => "",
    };

    /// <summary>Missing tasks are not being replaced, or an update needs an operator's decision.</summary>
    public bool NeedsAttention => !service.PendingDelete
        && (Tasks[TaskCondition.Waiting] > 0 || Tasks[TaskCondition.Failed] > 0 || Tasks[TaskCondition.Lost] > 0
            || service.DependencyWait is { Failed: true }
            || service.UpdateStatus?.State is UpdateState.Paused or UpdateState.RollbackPaused);

    /// <summary>Ports that the swarm publishes for it, as <c>8080</c>.</summary>
    public IEnumerable<PortConfig> Ports => (service.Endpoint?.Ports ?? []).Where(p => p.PublishedPort > 0);
}
