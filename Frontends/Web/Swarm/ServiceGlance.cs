using SwarmOrleans.Contracts;
using UpdateState = SwarmOrleans.Contracts.UpdateStatus.Types.UpdateState;

namespace SwarmOrleans.Web.Swarm;

/// <summary>One service among the others.</summary>
public sealed class ServiceGlance(Service service, ListServiceStatusesResponse.Types.ServiceStatus status)
{
    public Service Service => service;

    public string Name => service.Spec.Annotations.Name;

    /// <summary>Without those that are to stop, as one on a node that is down.</summary>
    public ulong Running => (ulong)Tasks[TaskCondition.Running];

    public ulong Desired => status.DesiredTasks;

    public Tally Tasks { get; init; } = new();

    public string Image => service.Spec.Task?.Container?.Image ?? "";

    public string Mode => service.Spec.ModeCase switch
    {
        ServiceSpec.ModeOneofCase.Global => "one a node",
        ServiceSpec.ModeOneofCase.ReplicatedJob => "job",
        ServiceSpec.ModeOneofCase.GlobalJob => "job, one a node",
        _ => "",
    };

    /// <summary>What the swarm does with it now, or why it does not; empty when there is nothing to say.</summary>
    public string Doing => service.PendingDelete ? "is being removed" : service.UpdateStatus?.State switch
    {
        UpdateState.Updating => "is being updated",
        UpdateState.Paused => "update paused",
        UpdateState.RollbackStarted => "is being rolled back",
        UpdateState.RollbackPaused => "rollback paused",
        _ => "",
    };

    /// <summary>Tasks are missing that nothing is under way to replace, or somebody has to decide how an update goes on.</summary>
    public bool IsTroubled => !service.PendingDelete
        && (Tasks[TaskCondition.Waiting] > 0 || Tasks[TaskCondition.Failed] > 0 || service.UpdateStatus?.State is UpdateState.Paused or UpdateState.RollbackPaused);

    /// <summary>Ports that the swarm publishes for it, as <c>8080</c>.</summary>
    public IEnumerable<PortConfig> Ports => (service.Endpoint?.Ports ?? []).Where(p => p.PublishedPort > 0);
}
