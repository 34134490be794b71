using SwarmOrleans.Contracts;

namespace SwarmOrleans.Orchestration;

/// <summary>Moves a service's tasks from member engines to agents when the cluster's conversion says so, whatever their restart policy.</summary>
internal static class ConversionStep
{
    private const string Reason = "the service moves from Docker's agents to swarmd";

    /// <summary>The spec for the service's new tasks.</summary>
    public static TaskSpec SpecOf(Service service, Cluster? cluster)
    {
        if (cluster?.Conversion is not { } conversion)
        {
            return service.Spec.Task;
        }

        var spec = service.Spec.Task.Clone();

        // A global task has another slot on the agent, so nothing else would make it wait for the one on the engine.
        (spec.Placement ??= new Placement()).Constraints.AddRange(
            conversion.WaitingServiceIds.Contains(service.Id) ? [ConversionConstraints.NotTarget]
            : service.IsPerNode() && conversion.StoppedServiceIds.Contains(service.Id) ? [ConversionConstraints.NotSource, ConversionConstraints.NotTarget]
            : (string[])[ConversionConstraints.NotSource]);
        return spec;
    }

    /// <summary>Removes what <see cref="SpecOf"/> has added.</summary>
    public static void RemoveConstraints(Placement placement)
    {
        placement.Constraints.Remove(ConversionConstraints.NotSource);
        placement.Constraints.Remove(ConversionConstraints.NotTarget);
    }

    /// <returns>False while the service's replacements must not start.</returns>
    public static bool Run(Workspace work)
    {
        if (work.Cluster?.Conversion is not { } conversion || conversion.WaitingServiceIds.Contains(work.Service.Id))
        {
            return true;
        }

        foreach (var task in work.Tasks.Where(t => t.IsWanted() && !t.HasEnded() && IsForEngines(work, t)))
        {
            work.Stop(task, TaskState.Shutdown, Reason);
            if (!work.Service.IsPerNode() && !Array.Exists(work.InSlot(work.KeyOf(task)), t => t.IsWanted()))
            {
                StartStep.Delay(work, work.Create(work.KeyOf(task), TaskState.Ready, Reason), TimeSpan.Zero);
            }
        }

        return !conversion.StoppedServiceIds.Contains(work.Service.Id);
    }

    private static bool IsForEngines(Workspace work, SwarmTask task) => task.NodeId.Length > 0
        ? work.NodeOf(task).IsEngine()
        : task.Spec?.Placement?.Constraints.Contains(ConversionConstraints.NotSource) != true;
}
