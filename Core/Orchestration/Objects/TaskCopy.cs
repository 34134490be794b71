using SwarmOrleans.Contracts;

namespace SwarmOrleans.Orchestration.Objects;

/// <summary>Copies of tasks.</summary>
internal static class TaskCopy
{
    /// <summary>A task of its own that shares with <paramref name="task"/> its messages: for replacing whole fields only.</summary>
    public static SwarmTask Of(SwarmTask task)
    {
        var copy = new SwarmTask
        {
            Id = task.Id,
            Meta = task.Meta,
            Spec = task.Spec,
            SpecVersion = task.SpecVersion,
            ServiceId = task.ServiceId,
            Slot = task.Slot,
            NodeId = task.NodeId,
            Annotations = task.Annotations,
            ServiceAnnotations = task.ServiceAnnotations,
            Status = task.Status,
            DesiredState = task.DesiredState,
            Endpoint = task.Endpoint,
            LogDriver = task.LogDriver,
            JobIteration = task.JobIteration,
            Prefetch = task.Prefetch,
            PreferredNodeId = task.PreferredNodeId,
            Lost = task.Lost,
            ReturnedAt = task.ReturnedAt,
            Command = task.Command,
            StopTimeout = task.StopTimeout,
            MayStartSlowly = task.MayStartSlowly,
            MayUpgradeData = task.MayUpgradeData,
            IsSuspended = task.IsSuspended,
            EarlierFailures = task.EarlierFailures,
            Readiness = task.Readiness,
            IsBeingReplaced = task.IsBeingReplaced,
            IsStandby = task.IsStandby,
            AwaitsTest = task.AwaitsTest,
        };
        copy.Networks.AddRange(task.Networks);
        copy.AssignedGenericResources.AddRange(task.AssignedGenericResources);
        copy.Volumes.AddRange(task.Volumes);
        copy.RoutedPorts.AddRange(task.RoutedPorts);
        return copy;
    }
}
