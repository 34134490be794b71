using SwarmOrleans.Contracts;

namespace SwarmOrleans.Tests.Simulation.Checkers;

/// <summary>What the tasks on one node take, counted anew from their specs.</summary>
internal sealed class NodeUse
{
    private readonly Node _node;
    private readonly SwarmTask[] _tasks;

    public NodeUse(ClusterState state, Node node)
    {
        _node = node;
        _tasks = [.. state.OnNode(node.Id).Where(t => t.Status.State is >= TaskState.Assigned and <= TaskState.Running)];
    }

    /// <summary>Why the node may not have the task beside the others there; null when it may.</summary>
    public string? Objection(SwarmTask task)
    {
        if (_node.Status?.State != NodeStatus.Types.State.Ready || _node.Spec.Availability != NodeSpec.Types.Availability.Active)
        {
            return $"it is {_node.Status?.State} and {_node.Spec.Availability}";
        }

        if (task.Spec.Container?.HostAccess?.Privileged == true && _node.Description.HostAccess?.Privileged != true)
        {
            return "it does not allow privileged tasks";
        }

        var others = _tasks.Where(t => t.Id != task.Id).ToList();
        var placement = task.Spec.Placement;
        if (placement?.Constraints.FirstOrDefault(c => !Satisfies(_node, c)) is { } broken)
        {
            return $"it breaks {broken}";
        }

        if (placement?.MaxReplicas is > 0 and var max && (ulong)others.Count(t => t.ServiceId == task.ServiceId && t.DesiredState <= TaskState.Complete) >= max)
        {
            return $"it has {max} tasks of the service";
        }

        return Ports(task).Intersect(others.SelectMany(Ports)).Any() ? "one of the task's host ports is taken there" : ResourceObjection(task, others);
    }

    /// <summary>True when the node satisfies all constraints of the placement.</summary>
    public static bool Satisfies(Node node, Placement? placement) => placement is null || placement.Constraints.All(c => Satisfies(node, c));

    private string? ResourceObjection(SwarmTask task, List<SwarmTask> others)
    {
        if (task.Spec.Resources?.Reservations is not { } asked)
        {
            return null;
        }

        var has = _node.Description.Resources;
        var taken = others.Select(t => t.Spec.Resources?.Reservations).OfType<Resources>().Append(asked).ToList();
        if (asked.NanoCpus > 0 && taken.Sum(r => r.NanoCpus) > has.NanoCpus)
        {
            return "its CPUs are reserved";
        }

        if (asked.MemoryBytes > 0 && taken.Sum(r => r.MemoryBytes) > has.MemoryBytes)
        {
            return "its memory is reserved";
        }

        return asked.Generic.FirstOrDefault(g => taken.Sum(r => Amount(r, Kind(g))) > Amount(has, Kind(g))) is { } generic
            ? $"its {Kind(generic)} are reserved"
            : null;
    }

    // Workloads use the host name or labels of the node, and == or != alone.
    private static bool Satisfies(Node node, string constraint)
    {
        var isEqual = constraint.Contains("==", StringComparison.Ordinal);
        var parts = constraint.Split(isEqual ? "==" : "!=", StringSplitOptions.TrimEntries);
        var value = parts[0] == "node.hostname"
            ? node.Description.Hostname
            : node.Spec.Annotations.Labels.GetValueOrDefault(parts[0]["node.labels.".Length..]);
        return (value == parts[1]) == isEqual;
    }

    private static IEnumerable<uint> Ports(SwarmTask task) =>
        (task.Endpoint?.Ports ?? []).Where(p => p.PublishMode == PortConfig.Types.PublishMode.Host && p.PublishedPort != 0).Select(p => p.PublishedPort);

    private static string Kind(GenericResource resource) => resource.DiscreteResourceSpec.Kind;

    private static long Amount(Resources resources, string kind) => resources.Generic.Where(g => Kind(g) == kind).Sum(g => g.DiscreteResourceSpec.Value);
}
