using SwarmOrleans.Contracts;
using SwarmOrleans.EngineApi.Http;
using SwarmOrleans.EngineApi.Json;

namespace SwarmOrleans.EngineApi.Mappings;

/// <summary>Task templates.</summary>
internal static class TaskSpecMappings
{
    private static readonly EnumNames<RestartPolicy.Types.RestartCondition> Conditions = new(
        word => $"invalid RestartCondition: \"{word}\"",
        (RestartPolicy.Types.RestartCondition.None, "none"),
        (RestartPolicy.Types.RestartCondition.OnFailure, "on-failure"),
        (RestartPolicy.Types.RestartCondition.Any, "any"))
    {
        Default = RestartPolicy.Types.RestartCondition.Any,
    };

    private static readonly JsonMapping<RestartPolicy> Restart = new JsonMapping<RestartPolicy>()
        .Word("Condition", Conditions, r => r.Condition, (r, v) => r.Condition = v)
        .Duration("Delay", r => r.Delay, (r, v) => r.Delay = v, always: true)
        .Unsigned("MaxAttempts", r => r.MaxAttempts, (r, v) => r.MaxAttempts = v, always: true)
        .Duration("Window", r => r.Window, (r, v) => r.Window = v, always: true);

    private static readonly JsonMapping<SpreadOver> Spread = new JsonMapping<SpreadOver>()
        .Text("SpreadDescriptor", s => s.SpreadDescriptor, (s, v) => s.SpreadDescriptor = v, always: true);

    private static readonly JsonMapping<PlacementPreference> Preference = new JsonMapping<PlacementPreference>()
        .Object("Spread", Spread, p => p.Spread, (p, v) => p.Spread = v);

    private static readonly JsonMapping<Placement> Placement = new JsonMapping<Placement>()
        .Texts("Constraints", p => p.Constraints)
        .Objects("Preferences", Preference, p => p.Preferences)
        .Unsigned("MaxReplicas", p => p.MaxReplicas, (p, v) => p.MaxReplicas = v).Since(40)
        .Objects("Platforms", CommonMappings.Platform, p => p.Platforms);

    internal static readonly JsonMapping<NetworkAttachmentConfig> Network = new JsonMapping<NetworkAttachmentConfig>()
        .Text("Target", n => n.Target, (n, v) => n.Target = v)
        .Texts("Aliases", n => n.Aliases)
        .Map("DriverOpts", n => n.DriverAttachmentOpts);

    private static readonly JsonMapping<NetworkAttachmentSpec> Attachment = new JsonMapping<NetworkAttachmentSpec>()
        .Text("ContainerID", a => a.ContainerId, always: true);

    // The API counts processes among the resources, the swarm in the container's spec.
    private static readonly JsonMapping<TaskSpec> Limits = Amounts(t => t.Resources?.Limits)
        .Number("Pids", t => ContainerOf(t)?.PidsLimit ?? 0, (t, v) => OwnContainer(t).PidsLimit = v).Since(41);

    private static readonly JsonMapping<TaskSpec> Reservations = Amounts(t => t.Resources?.Reservations)
        .Objects("GenericResources", CommonMappings.GenericResource, t => t.Resources?.Reservations?.Generic);

    private static readonly JsonMapping<TaskSpec> Resources = new JsonMapping<TaskSpec>()
        .Group("Limits", Limits, t => t.Resources?.Limits is not null || ContainerOf(t) is { PidsLimit: not 0 }, t => t.Resources.Limits = new Resources())
        .Group("Reservations", Reservations, t => t.Resources?.Reservations is not null, t => t.Resources.Reservations = new Resources())
        .OptionalNumber("SwapBytes", t => t.Resources?.SwapBytes, (t, v) => t.Resources.SwapBytes = v).Since(52)
        .OptionalNumber("MemorySwappiness", t => t.Resources?.MemorySwappiness, (t, v) => t.Resources.MemorySwappiness = v).Since(52);

    /// <summary>As services have it.</summary>
    public static JsonMapping<TaskSpec> OfServices { get; } = Create()
        .Text("Runtime", t => t.RuntimeCase == TaskSpec.RuntimeOneofCase.Container ? "container" : "", RequireContainer);

    /// <summary>As tasks have it.</summary>
    public static JsonMapping<TaskSpec> OfTasks { get; } = Create();

    private static JsonMapping<TaskSpec> Create() => new JsonMapping<TaskSpec>()
        .Add(
            "ContainerSpec",
            (json, name, task, version) =>
            {
                if (ContainerOf(task) is { } container)
                {
                    json.WritePropertyName(name);
                    ContainerMappings.Spec.Write(json, container, version);
                }
            },
            (json, task, version) => ContainerMappings.Spec.Read(json, OwnContainer(task), version))
        .Object("NetworkAttachmentSpec", Attachment, t => t.RuntimeCase == TaskSpec.RuntimeOneofCase.Attachment ? t.Attachment : null)
        .Group("Resources", Resources, t => t.Resources is not null || ContainerOf(t) is { PidsLimit: not 0 }, t => t.Resources = new ResourceRequirements())
        .Object("RestartPolicy", Restart, t => t.Restart, (t, v) => t.Restart = v, () => new RestartPolicy { Condition = RestartPolicy.Types.RestartCondition.Any })
        .Object("Placement", Placement, t => t.Placement, (t, v) => t.Placement = v)
        .Objects("Networks", Network, t => t.Networks)
        .Object("LogDriver", CommonMappings.Driver, t => t.LogDriver, (t, v) => t.LogDriver = v)
        .Unsigned("ForceUpdate", t => t.ForceUpdate, (t, v) => t.ForceUpdate = v, always: true);

    private static JsonMapping<TaskSpec> Amounts(Func<TaskSpec, Resources?> resources) => new JsonMapping<TaskSpec>()
        .Number("NanoCPUs", t => resources(t)?.NanoCpus ?? 0, (t, v) => resources(t)!.NanoCpus = v)
        .Number("MemoryBytes", t => resources(t)?.MemoryBytes ?? 0, (t, v) => resources(t)!.MemoryBytes = v);

    private static ContainerSpec? ContainerOf(TaskSpec task) => task.RuntimeCase == TaskSpec.RuntimeOneofCase.Container ? task.Container : null;

    private static ContainerSpec OwnContainer(TaskSpec task) => ContainerOf(task) ?? (task.Container = new ContainerSpec());

    private static void RequireContainer(TaskSpec task, string runtime)
    {
        if (runtime == "plugin")
        {
            throw ApiException.BadRequest("Runtime: plugin services are not supported; the nodes of this swarm run containers only");
        }

        if (runtime is not ("" or "container"))
        {
            throw ApiException.BadRequest("unsupported runtime");
        }
    }
}
