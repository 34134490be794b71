using System.Globalization;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.Orchestration.Placing;

/// <summary>
/// The tasks of one version of a service, which ask the same of a node: what they ask, prepared once for all of them, and those that wait (SCH-14).
/// </summary>
internal sealed class PlacementGroup
{
    private static readonly string[] NoDrivers = [];

    private readonly TaskSpec? _spec;
    private readonly Endpoint? _endpoint;
    private readonly string[] _networks;

    public PlacementGroup(SwarmTask task, ServiceLoad service, VolumeSet volumes, EngineCensus? engines = null, OverlayDriverUsage? drivers = null)
    {
        Service = service;
        Version = VersionOf(task);
        (_spec, _endpoint, _networks) = (task.Spec, task.Endpoint, Drivers(task));
        var reserved = task.Spec?.Resources?.Reservations;
        Cpu = reserved?.NanoCpus ?? 0;
        Memory = reserved?.MemoryBytes ?? 0;
        Generic = reserved?.Generic.Count > 0 ? reserved.Generic : null;
        HostPorts = HostPort.Of(task);
        VolumeMounts = task.Spec?.Container?.Mounts.Any(m => m.Type == Mount.Types.Type.Cluster) == true
            ? [.. task.Spec.Container.Mounts.Where(m => m.Type == Mount.Types.Type.Cluster)]
            : null;
        HasLocalMounts = LocalMounts.Any(task.Spec);
        Descriptors = SpreadTree.Descriptors(task.Spec?.Placement);
        OverlayKeys = OverlayDriverUsage.KeysOf(task);
        Filters = CreateFilters(task, volumes, engines ?? new EngineCensus(), drivers ?? new OverlayDriverUsage());
        StaticFilters = Array.FindAll(Filters, f => f.IsStatic);
        LoadFilters = Array.FindAll(
            Filters, f => !f.IsStatic && f.Rule is not (PlacementRule.Ready or PlacementRule.EngineResponsive));
        Strategy = task.Spec?.Placement?.Strategy ?? Placement.Types.Strategy.Default;
        PoolKey = CreatePoolKey(task);
    }

    public ServiceLoad Service { get; }

    /// <summary>Version of the service's spec that the tasks were made from; 0 when they have none.</summary>
    public ulong Version { get; }

    public long Cpu { get; }

    public long Memory { get; }

    /// <summary>Generic resources that a task claims; null when it claims none.</summary>
    public IReadOnlyCollection<GenericResource>? Generic { get; }

    public HostPort[] HostPorts { get; }

    /// <summary>Mounts of cluster volumes; null when there are none.</summary>
    public IReadOnlyList<Mount>? VolumeMounts { get; }

    /// <summary>Its tasks keep data on their node.</summary>
    public bool HasLocalMounts { get; }

    /// <summary>The networks and ports whose tasks must share one overlay driver.</summary>
    public string[] OverlayKeys { get; }

    /// <summary>Labels that tasks are spread over, the first first.</summary>
    public IReadOnlyList<string> Descriptors { get; }

    /// <summary>All that nodes must satisfy, in the order in which it is checked.</summary>
    public PlacementFilter[] Filters { get; }

    /// <summary>Those that only the node object decides.</summary>
    public PlacementFilter[] StaticFilters { get; }

    /// <summary>Those that depend on what runs on the node.</summary>
    public PlacementFilter[] LoadFilters { get; }

    /// <summary>What the spec asks for.</summary>
    public Placement.Types.Strategy Strategy { get; }

    /// <summary>Equal for groups that can share a pool.</summary>
    public string PoolKey { get; }

    /// <summary>The pool it used last.</summary>
    public NodePool? Pool { get; set; }

    /// <summary>Number of tasks, waiting or placed, that refer to it.</summary>
    public int References { get; set; }

    /// <summary>Tasks that wait.</summary>
    public WaitingTasks Waiting { get; } = new();

    /// <summary>Its place among the groups with such tasks; null while it has none.</summary>
    public LinkedListNode<PlacementGroup>? Place { get; set; }

    /// <summary>True when the next plan has to look at it, whatever has happened to nodes.</summary>
    public bool IsChanged { get; set; }

    /// <summary>Why they do; null when they have not been tried, or could be placed.</summary>
    public Blockage? Blockage { get; set; }

    /// <summary>True when the task asks for just that.</summary>
    public bool Includes(SwarmTask task) =>
        Version == VersionOf(task) && Same(_spec, task.Spec) && SamePorts(task.Endpoint) && HasDrivers(task);

    private static ulong VersionOf(SwarmTask task) => task.SpecVersion?.Index ?? 0;

    private static bool Same(TaskSpec? a, TaskSpec? b) => ReferenceEquals(a, b) || Equals(a, b);

    private bool SamePorts(Endpoint? endpoint) => ReferenceEquals(_endpoint, endpoint) || Equals(_endpoint, endpoint);

    private bool HasDrivers(SwarmTask task)
    {
        if (task.Networks.Count == 0)
        {
            return _networks.Length == 0;
        }

        return _networks.AsSpan().SequenceEqual(Drivers(task));
    }

    private static string[] Drivers(SwarmTask task) =>
        task.Networks.Count == 0 ? NoDrivers : [.. task.Networks.Select(n => n.Network?.DriverState?.Name ?? "")];

    private PlacementFilter[] CreateFilters(SwarmTask task, VolumeSet volumes, EngineCensus engines, OverlayDriverUsage drivers)
    {
        PlacementFilter?[] filters =
        [
            ReadyFilter.Instance,
            ResponsiveEngineFilter.Instance,
            ResourceFilter.For(task),
            PluginFilter.For(task),
            ConstraintFilter.For(task),
            PlatformFilter.For(task),
            EngineFilter.For(task.Spec, engines),
            LevelFilter.For(task),
            HostAccessFilter.For(task.Spec),
            HostPorts.Length == 0 ? null : new HostPortFilter(HostPorts),
            MaxReplicasFilter.For(task, Service),
            VolumeMounts is null ? null : new VolumeFilter(volumes, VolumeMounts),
            OverlayDriverFilter.For(OverlayKeys, drivers),
            EncryptionFilter.For(task),
        ];
        return [.. filters.OfType<PlacementFilter>()];
    }

    private string CreatePoolKey(SwarmTask task)
    {
        if (StaticFilters.Length == 0 && Descriptors.Count == 0)
        {
            return "";
        }

        var placement = task.Spec?.Placement;
        var plugins = StaticFilters.OfType<PluginFilter>().FirstOrDefault()?.Key;
        var engine = StaticFilters.OfType<EngineFilter>().FirstOrDefault()?.Key;
        var level = StaticFilters.OfType<LevelFilter>().FirstOrDefault()?.Key;
        var access = StaticFilters.OfType<HostAccessFilter>().FirstOrDefault()?.Key;
        return string.Create(
            CultureInfo.InvariantCulture,
            $"{string.Join('\n', placement?.Constraints ?? [])}\0"
            + $"{string.Join('\n', placement?.Platforms ?? [])}\0"
            + $"{plugins}\0{engine}\0{level}\0{access}\0{string.Join('\n', Descriptors)}");
    }
}
