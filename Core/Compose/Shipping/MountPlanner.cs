using SwarmOrleans.Compose.Projects;
using SwarmOrleans.Compose.Seeding;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.Compose.Shipping;

/// <summary>Decides what each bind mount of a project becomes, and rewrites the project's specs and its record accordingly.</summary>
internal sealed class MountPlanner(Project project, IReadOnlyList<BindMount> mounts, MountRecord record, ProjectSite site, IProjectFiles files)
{
    /// <summary>Starts the container labels that change with the files of a source.</summary>
    public const string ChangedLabel = "swarmorleans.sources-changed";

    private const string Relocate = "pass --relocate-mounts, which does not move data";

    private readonly MountShipper _shipper = new(project.Name, site.Deployed, record, files);
    private readonly HashSet<string> _pinned = new(StringComparer.Ordinal);
    private readonly bool _bindsNew = site.HasDirectory && !record.HasCopies;

    /// <summary>By the name of a directory from <see cref="FindSeededDirectories"/>.</summary>
    public Dictionary<string, SeedDelivery> Deliveries { get; set; } = [];

    /// <summary>Call it before <see cref="Plan"/>.</summary>
    public IEnumerable<SeededDirectory> FindSeededDirectories() =>
        from mount in mounts
        where mount.IsOfProject && KindInProject(mount) == MountKind.Volume
        group mount by VolumeOf(mount)!.Value into inside
        let volume = MountShipper.NameOf(project.Name, record.SpellingOf(inside.Key.Name))
        select new SeededDirectory(inside.Key.Name, inside.Key.Source, volume, [.. inside], site.Deployed)
        {
            HasDisabledWriter = project.DisabledWrites.Any(path => BindMount.IsWithin(path, inside.Key.Source)),
        };

    /// <returns>The secrets with the shipped files, and one line of the plan for each decision.</returns>
    /// <exception cref="MountException">A mount cannot be shipped, or would change its kind or node.</exception>
    public (IReadOnlyList<SecretSpec> Secrets, IReadOnlyList<PlacementNote> Notes) Plan()
    {
        var notes = new List<PlacementNote>();
        foreach (var (mount, kind) in mounts.Select(m => (m, m.IsOfProject ? KindInProject(m) : KindOnHost(m))).ToList())
        {
            notes.Add(new PlacementNote { Service = mount.Service.Annotations.Name, Source = mount.Name, Target = mount.Mount.Target, Text = Apply(mount, kind) });
            record[mount.Name] = record[mount.Name] == MountKind.Bound ? MountKind.Bound : kind;
        }

        notes.AddRange(NodePinning.Apply(project.Stack.Services, _pinned, site));
        if (_pinned.Count > 0)
        {
            record.NodeId = site.NodeId;
        }

        return (_shipper.Secrets, notes);
    }

    private MountKind KindInProject(BindMount mount)
    {
        var stored = record[mount.Name];
        if (stored == MountKind.Bound)
        {
            return site.HasDirectory && record.Directory == project.Directory ? MountKind.Bound
                : throw mount.Refusal($"it is bound from {record.Directory} on node {site.NodeName}; deploy from that directory without --ship, or {Relocate}");
        }

        if (stored is null && DeployedBind(mount) is { } old && (!_bindsNew || site.Elsewhere.Contains(mount.Service.Annotations.Name) || (record.IsEmpty && old.Source != mount.Mount.Source)))
        {
            throw mount.Refusal($"the running service binds {old.Source} of its node there; deploy from that node and directory, or {Relocate}");
        }

        if (stored == MountKind.Volume && VolumeOf(mount) is var (outer, _) && record[outer] != MountKind.Volume)
        {
            throw mount.Refusal($"its data is in a volume, and it would become part of a new one for {outer}; separate the directories, or {Relocate}");
        }

        var kind = stored is null && _bindsNew ? MountKind.Bound : VolumeOf(mount) is null ? MountKind.Shipped : MountKind.Volume;
        return stored is null || stored == kind ? kind : throw mount.Refusal($"it was shipped read-only and would become a volume; to change that, {Relocate}");
    }

    // A service that says where it runs means the paths of those nodes.
    private MountKind KindOnHost(BindMount mount)
    {
        var isShared = mounts.Any(m => !ReferenceEquals(m.Service, mount.Service) && m.Overlaps(mount) && !(m.Mount.Readonly && mount.Mount.Readonly))
            || (!mount.Mount.Readonly && mount.Service.Replicated?.Replicas > 1);
        var isPlaced = mount.Service is { Global: not null } or { GlobalJob: not null } or { Task.Placement.Constraints.Count: > 0 };
        var runsElsewhere = mounts.Any(m => m.Overlaps(mount) && DeployedBind(m) is not null && site.Elsewhere.Contains(m.Service.Annotations.Name))
            || mounts.Any(m => m.IsVolume && m.Overlaps(mount) && site.PlacedVolumes.Contains(m.Mount.Source));
        return isPlaced ? MountKind.AnyNode : record[mount.Name] ?? ((_bindsNew || isShared || site.OnlyHere.Contains(mount.Source)) && !runsElsewhere ? MountKind.Bound : MountKind.AnyNode);
    }

    private Mount? DeployedBind(BindMount mount) => site.Deployed.Where(s => s.Annotations.Name == mount.Service.Annotations.Name)
        .SelectMany(s => s.Task.Container?.Mounts ?? []).FirstOrDefault(m => m.Type == Mount.Types.Type.Bind && m.Target == mount.Mount.Target);

    // The outermost writable directory around the source. A recorded one counts even if no enabled service mounts it.
    private (string Name, string Source)? VolumeOf(BindMount mount)
    {
        (string, string)? found = null;
        for (var source = mount.Source; source is not null; source = Path.GetDirectoryName(source))
        {
            var name = BindMount.RelativeName(project.Directory, source);
            if (record[name] == MountKind.Volume || mounts.Any(m => m.Name == name && m.IsWritableDirectory))
            {
                found = (name, source);
            }
        }

        return found;
    }

    private string Apply(BindMount mount, MountKind kind)
    {
        if (kind is MountKind.Bound or MountKind.AnyNode)
        {
            var text = kind == MountKind.Bound ? Bind(mount) : "bound from the node that runs the task";
            return mount.IsVolume ? $"{text}, unless volume {mount.Mount.Source} exists with another device" : text;
        }

        if (mount is { Type: SourceType.Missing, Mount.BindOptions: null or { Createmountpoint: false } })
        {
            throw mount.Refusal("the source does not exist; create it, or set bind.create_host_path");
        }

        if (record[mount.Name] is null && site.ForeignData.TryGetValue(mount.Source, out var node))
        {
            throw mount.Refusal($"node {node} has other data in {mount.Source}; deploy from that node to use it, or pass --ship to start from this machine's copy");
        }

        if (VolumeOf(mount) is not var (name, source))
        {
            return mounts.FirstOrDefault(m => m is { IsOfProject: true, IsWritableDirectory: true } && m.Overlaps(mount)) is { } inner
                ? throw mount.Refusal($"a read-only copy would not show what is written to {inner.Name}; deploy from a node, or separate the directories")
                : _shipper.Ship(mount);
        }

        var delivery = Deliveries.GetValueOrDefault(name);
        if (delivery == SeedDelivery.Ship)
        {
            var volume = MountShipper.NameOf(project.Name, record.SpellingOf(name));
            return $"{_shipper.Ship(mount)}, in the place of volume {volume}";
        }

        var inside = mounts.Where(m => m.Source != source && BindMount.IsWithin(m.Source, source));
        var missing = inside.Where(m => m.Type == SourceType.Missing);
        return _shipper.ToVolume(mount, name, source, missing, reseeds: delivery == SeedDelivery.Reseed);
    }

    private string Bind(BindMount mount)
    {
        _pinned.Add(mount.Service.Annotations.Name);
        if (mount.IsOfProject)
        {
            record.Directory = project.Directory;
        }

        // A job runs again when its spec changes, so a new migration script has to change the spec.
        if (mount.IsOfProject && !mounts.Any(m => !ReferenceEquals(m.Service, mount.Service) && !m.Mount.Readonly && m.Overlaps(mount))
            && project.Stack.Services.SelectMany(s => s.DependsOn).Any(d => d.Service == mount.Service.Annotations.Name && d.Condition == ServiceDependency.Types.Condition.Completed))
        {
            mount.Service.Task.Container.Labels[$"{ChangedLabel}:{mount.Name}"] = $"{files.LastChangeOf(mount.Source):O}";
        }

        return $"bound on node {site.NodeName}, where the service stays";
    }
}
