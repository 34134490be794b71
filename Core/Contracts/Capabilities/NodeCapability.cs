namespace SwarmOrleans.Contracts;

/// <summary>A feature that earlier releases lack and would silently ignore.</summary>
/// <param name="Name">The name that nodes advertise. It never changes.</param>
/// <param name="Feature">The feature as error messages name it.</param>
public sealed record NodeCapability(string Name, string Feature)
{
    /// <summary>Matches the service specs that every manager needs the capability for.</summary>
    public Func<ServiceSpec, bool> IsUsedByService { get; init; } = _ => false;

    /// <summary>Matches the task specs that every manager, and also the task's agent, needs the capability for.</summary>
    public Func<TaskSpec, bool> IsUsedByTask { get; init; } = _ => false;

    /// <summary>Matches the published ports that every manager, and also the task's agent, needs the capability for.</summary>
    public Func<PortConfig, bool> IsUsedByPort { get; init; } = _ => false;

    /// <summary>The same for the endpoint as a whole.</summary>
    public Func<EndpointSpec?, bool> IsUsedByEndpoint { get; init; } = _ => false;

    /// <summary>Whether the service or its tasks use the feature.</summary>
    public bool IsUsedBy(ServiceSpec? spec) =>
        spec is not null && (IsUsedByService(spec) || (spec.Task is { } task && IsUsedByTask(task)) || spec.Endpoint?.Ports.Any(IsUsedByPort) == true);

    /// <summary>Whether the node advertises the capability.</summary>
    public bool IsSupportedBy(Node? node) => node?.Description?.Capabilities.Contains(Name) == true;

    /// <summary>The error that names the managers to upgrade, or null if there are none. A node counts once its agent has registered.</summary>
    public string? UnsupportedError(IEnumerable<Node> managers)
    {
        var outdated = managers.Where(n => n.Description is not null && !IsSupportedBy(n)).Select(n => n.Description.Hostname).Order(StringComparer.Ordinal).ToList();
        return outdated.Count == 0 ? null : $"cannot use {Feature}: not supported by every manager; upgrade swarmd on {string.Join(", ", outdated)}";
    }
}
