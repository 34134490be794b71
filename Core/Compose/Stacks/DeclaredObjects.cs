using SwarmOrleans.Compose.Grammars;
using SwarmOrleans.Compose.Projects;
using SwarmOrleans.Compose.Yaml;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.Compose.Stacks;

/// <summary>The networks, volumes, secrets and configs that a stack file declares, as services refer to them.</summary>
internal sealed class DeclaredObjects
{
    /// <summary>The network of services that name none.</summary>
    public const string DefaultNetwork = "default";

    private readonly string _stack;
    private readonly string _defaultNetworkName;
    private readonly Dictionary<string, Declaration> _networks;
    private readonly Dictionary<string, Declaration> _volumes;
    private readonly Dictionary<string, Declaration> _secrets;
    private readonly Dictionary<string, Declaration> _configs;
    private readonly OrderedDictionary<string, Declaration> _used = new(StringComparer.Ordinal);

    public DeclaredObjects(string stack, MapReader file)
    {
        _stack = stack;
        _networks = Read(file, "networks");
        _volumes = Read(file, "volumes");
        _secrets = Read(file, "secrets");
        _configs = Read(file, "configs");
        _defaultNetworkName = StackNames.Scoped(stack, DefaultNetwork);
        if (file.IsProject)
        {
            _defaultNetworkName = ProjectNames.Fit(_defaultNetworkName);
            Rename(_networks, ProjectNames.Fit);
            Rename(_secrets, ProjectNames.FitFile);
            Rename(_configs, ProjectNames.FitFile);
        }
    }

    public IEnumerable<Declaration> Secrets => _secrets.Values;

    public IEnumerable<Declaration> Configs => _configs.Values;

    public IEnumerable<string> ExternalVolumes => _volumes.Values.Where(v => v.IsExternal).Select(v => v.Name);

    /// <summary>The networks that services have asked for; those that none uses are not made.</summary>
    public IEnumerable<Declaration> UsedNetworks => _used.Values;

    /// <summary>The name in the swarm of a network that a service is attached to.</summary>
    public string UseNetwork(string key, SourceLocation location)
    {
        var network = _networks.TryGetValue(key, out var declared) ? declared
            : key == DefaultNetwork ? new Declaration(key, _defaultNetworkName, IsExternal: false, Map: null, location)
            : throw Undeclared("network", key, location, _networks);
        _used.TryAdd(key, network);
        return network.Name;
    }

    public SecretReference SecretReference(MapReader service, StackValue value)
    {
        var (key, file) = Reference(service, "secrets", value);
        return new SecretReference { SecretName = NameOf("secret", key, value.Location, _secrets), File = file };
    }

    public ConfigReference ConfigReference(MapReader service, StackValue value)
    {
        var (key, file) = Reference(service, "configs", value);
        return new ConfigReference { ConfigName = NameOf("config", key, value.Location, _configs), File = file };
    }

    /// <summary>A route can also name a secret of the swarm that the file does not declare.</summary>
    public string RouteSecretName(string key) => _secrets.GetValueOrDefault(key)?.Name ?? key;

    public string ConfigName(string key, SourceLocation location) => NameOf("config", key, location, _configs);

    /// <summary>Gives a mount the name, labels and driver of its volume.</summary>
    public void FillVolume(string stack, Mount mount, SourceLocation location)
    {
        var isCluster = mount.Type == Mount.Types.Type.Cluster;
        if (isCluster && mount.Source.StartsWith("group:", StringComparison.Ordinal))
        {
            return;
        }

        if (!_volumes.TryGetValue(mount.Source, out var volume))
        {
            throw Undeclared("volume", mount.Source, location, _volumes);
        }

        mount.Source = volume.Name;
        if (volume.IsExternal || isCluster)
        {
            return;
        }

        mount.VolumeOptions ??= new Mount.Types.VolumeOptions();
        StackNames.Label(mount.VolumeOptions.Labels, stack, volume.Map?.Pairs("labels") ?? []);
        var options = volume.Map?.Pairs("driver_opts").ToList() ?? [];
        if (volume.Map?.Text("driver") is { Length: > 0 } driver || options.Count > 0)
        {
            mount.VolumeOptions.DriverConfig = new Driver { Name = volume.Map!.Text("driver") ?? "" };
            options.ForEach(o => mount.VolumeOptions.DriverConfig.Options[o.Name] = o.Text ?? "");
        }
    }

    /// <summary>Refuses keys of volumes that are not known.</summary>
    public void EndVolumes()
    {
        foreach (var map in _volumes.Values.Select(v => v.Map).OfType<MapReader>())
        {
            map.Text("driver");
            map.Value("labels");
            map.Value("driver_opts");
            map.End();
        }
    }

    // External ones too: another project may have created them.
    private static void Rename(Dictionary<string, Declaration> declared, Func<string, string> fit)
    {
        foreach (var declaration in declared.Values.ToList())
        {
            declared[declaration.Key] = declaration with { Name = fit(declaration.Name) };
        }
    }

    private Dictionary<string, Declaration> Read(MapReader file, string section) => file.Named(section).ToDictionary(
        d => d.Name,
        d => d.Value is StackScalar { IsNull: true }
            ? new Declaration(d.Name, StackNames.Scoped(_stack, d.Name), IsExternal: false, Map: null, d.Value.Location)
            : Read(d.Name, file.MapOf($"{section}.{d.Name}", d.Value)));

    private Declaration Read(string key, MapReader map)
    {
        // One whose variable is not set is as if it were not there.
        var name = map.Text("name") is { Length: > 0 } given ? given : null;
        var external = map.Value("external");
        if (external is StackMap)
        {
            var old = map.MapOf("external", external);
            name ??= old.Text("name") is { Length: > 0 } former ? former : null;
            old.End();
        }

        var isExternal = external is StackMap || (external is not null && map.Flag("external") == true);
        return new Declaration(key, name ?? (isExternal ? key : StackNames.Scoped(_stack, key)), isExternal, map, map.Location);
    }

    private static (string Key, FileTarget File) Reference(MapReader service, string section, StackValue value)
    {
        if (value is not StackMap)
        {
            var key = service.TextOf(section, value);
            return (key, new FileTarget { Name = key, Uid = "0", Gid = "0", Mode = FileReference.ReadableByAll });
        }

        var map = service.MapOf(section, value);
        var source = map.Text("source") ?? throw new StackFileException(map.Location, $"{section}: a source is required");
        var file = new FileTarget
        {
            Name = map.Text("target") is { Length: > 0 } target ? target : source,
            Uid = map.Text("uid") ?? "0",
            Gid = map.Text("gid") ?? "0",
            Mode = map.Mode("mode") ?? FileReference.ReadableByAll,
        };
        map.End();
        return (source, file);
    }

    private static string NameOf(string kind, string key, SourceLocation location, Dictionary<string, Declaration> declared) =>
        declared.TryGetValue(key, out var found) ? found.Name : throw Undeclared(kind, key, location, declared);

    private static StackFileException Undeclared(string kind, string key, SourceLocation location, Dictionary<string, Declaration> declared) => new(
        location,
        $"the {kind} \"{key}\" is not declared under {kind}s:{(declared.Count > 0 ? $" there are {string.Join(", ", declared.Keys)}" : "")}");
}

/// <summary>One declared object.</summary>
/// <param name="Key">As services call it.</param>
/// <param name="Name">In the swarm.</param>
/// <param name="IsExternal">It is there already.</param>
/// <param name="Map">What else the file says of it; null for nothing.</param>
/// <param name="Location">Where it is declared.</param>
internal sealed record Declaration(string Key, string Name, bool IsExternal, MapReader? Map, SourceLocation Location);
