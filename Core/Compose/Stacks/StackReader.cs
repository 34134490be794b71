using Google.Protobuf;
using SwarmOrleans.Compose.Merging;
using SwarmOrleans.Compose.Services;
using SwarmOrleans.Compose.Variables;
using SwarmOrleans.Compose.Yaml;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.Compose.Stacks;

/// <summary>Turns stack files into specs of the swarm. It connects to nothing: the same input gives the same specs.</summary>
/// <param name="stack">The stack's name.</param>
/// <param name="files">Files that the stack files name.</param>
/// <param name="valueOf">Variables; null for one that is not set.</param>
public sealed class StackReader(string stack, IStackFiles files, Func<string, string?> valueOf)
{
    private const int LargestConfig = 1_024_000;
    private const string DefaultDriver = "overlay";

    private readonly Interpolation _variables = new(valueOf);

    private StackDirectory? _home;

    /// <summary>The variables that the files have asked for.</summary>
    public IReadOnlyCollection<string> UsedVariables => _variables.Used;

    /// <summary>Those of them in whose place there is nothing, since they are not set.</summary>
    public IReadOnlyCollection<string> MissingVariables => _variables.Missing;

    /// <summary>Reads files of which later ones add to earlier ones, or take their place.</summary>
    /// <param name="contents">Name and content of each; at least one.</param>
    /// <exception cref="StackFileException">One of them cannot be used.</exception>
    public Stack Read(IReadOnlyList<(string File, byte[] Content)> contents)
    {
        ArgumentNullException.ThrowIfNull(contents);
        _home = new StackDirectory(files, contents[0].File);
        var merged = contents.Select(c => YamlFile.Read(c.File, c.Content)).Aggregate(StackMerge.Merge);
        var warnings = new Warnings();
        var file = new MapReader(merged, _variables, warnings);
        CheckVersion(file);
        file.Text("name");
        file.Ignore("", "models");
        file.Refuse("include", "merge files by repeating -c");
        var declared = new DeclaredObjects(stack, file);
        var reader = new ServiceReader(stack, declared, _home, valueOf);
        var services = file.Named("services").Select(s => reader.Read(s.Name, file.MapOf($"services.{s.Name}", s.Value))).ToList();
        file.End();
        declared.EndVolumes();
        return new Stack(
            [.. declared.UsedNetworks.Select(ReadNetwork)],
            [.. declared.Secrets.Select(ReadSecret)],
            [.. declared.Configs.Select(ReadConfig)],
            services,
            warnings.IgnoredKeys,
            warnings.Notes)
        {
            Locations = file.Named("services").Select(s => (Kind: "service", Name: StackNames.Scoped(stack, s.Name), s.Value.Location))
                .Concat(declared.UsedNetworks.Select(n => (Kind: "network", n.Name, n.Location)))
                .Concat(declared.Secrets.Select(s => (Kind: "secret", s.Name, s.Location)))
                .Concat(declared.Configs.Select(c => (Kind: "config", c.Name, c.Location)))
                .DistinctBy(o => (o.Kind, o.Name)).ToDictionary(o => $"{o.Kind} {o.Name}", o => o.Location, StringComparer.Ordinal),
        };
    }

    private static void CheckVersion(MapReader file)
    {
        if (file.Text("version") is { Length: > 0 } version && version.Split('.')[0] != "3")
        {
            throw new StackFileException(file.Value("version")!.Location, $"version: \"{version}\" is not supported; use 3.0 to 3.13, or omit the version");
        }
    }

    private StackObject<NetworkSpec> ReadNetwork(Declaration network)
    {
        if (network.IsExternal)
        {
            return new StackObject<NetworkSpec>(network.Name, null);
        }

        var map = network.Map;
        var spec = new NetworkSpec
        {
            Annotations = StackNames.Annotations(stack, network.Name, map?.Pairs("labels") ?? []),
            DriverConfig = new Driver { Name = map?.Text("driver") is { Length: > 0 } driver ? driver : DefaultDriver },
            Internal = map?.Flag("internal") ?? false,
            Attachable = map?.Flag("attachable") ?? false,
            Ipv6Enabled = map?.Flag("enable_ipv6") ?? false,
            Ipam = ReadIpam(map?.Map("ipam")),
        };
        foreach (var (name, text) in map?.Pairs("driver_opts") ?? [])
        {
            spec.DriverConfig.Options[name] = text ?? "";
        }

        map?.Ignore("networks.", "enable_ipv4");
        map?.End();
        return new StackObject<NetworkSpec>(network.Name, spec);
    }

    private static IPAMOptions? ReadIpam(MapReader? map)
    {
        if (map is null)
        {
            return null;
        }

        var ipam = new IPAMOptions { Driver = new Driver { Name = map.Text("driver") ?? "" } };
        foreach (var (name, text) in map.Pairs("options"))
        {
            ipam.Driver.Options[name] = text ?? "";
        }

        foreach (var value in map.List("config"))
        {
            var range = map.MapOf("ipam.config", value);
            var config = new IPAMConfig { Subnet = range.Text("subnet") ?? "", Gateway = range.Text("gateway") ?? "", Range = range.Text("ip_range") ?? "" };
            foreach (var (name, text) in range.Pairs("aux_addresses"))
            {
                config.Reserved[name] = text ?? "";
            }

            range.End();
            ipam.Configs.Add(config);
        }

        map.End();
        return ipam;
    }

    private StackObject<SecretSpec> ReadSecret(Declaration secret) => secret.IsExternal ? new(secret.Name, null) : new(secret.Name, new SecretSpec
    {
        Annotations = StackNames.Annotations(stack, secret.Name, secret.Map?.Pairs("labels") ?? []),
        Driver = ReadDriver(secret.Map),
        Data = secret.Map?.Text("driver") is { Length: > 0 } ? ByteString.Empty : ReadContent("secret", secret),
        Templating = ReadTemplating(secret.Map),
    });

    private StackObject<ConfigSpec> ReadConfig(Declaration config) => config.IsExternal ? new(config.Name, null) : new(config.Name, new ConfigSpec
    {
        Annotations = StackNames.Annotations(stack, config.Name, config.Map?.Pairs("labels") ?? []),
        Templating = ReadTemplating(config.Map),
        Data = ReadContent("config", config),
    });

    private static Driver? ReadTemplating(MapReader? map) => map?.Text("template_driver") is { Length: > 0 } name ? new Driver { Name = name } : null;

    private static Driver? ReadDriver(MapReader? map)
    {
        if (map?.Text("driver") is not { Length: > 0 } name)
        {
            return null;
        }

        var driver = new Driver { Name = name };
        foreach (var (option, text) in map.Pairs("driver_opts"))
        {
            driver.Options[option] = text ?? "";
        }

        return driver;
    }

    // From a file, from the stack file itself, or from a variable.
    private ByteString ReadContent(string kind, Declaration declared)
    {
        var map = declared.Map ?? throw new StackFileException(declared.Location, $"the {kind} \"{declared.Key}\" has no file");
        var (file, text, variable) = (map.Text("file"), map.Text("content"), map.Text("environment"));
        map.End();
        if (text is not null)
        {
            return ByteString.CopyFromUtf8(text);
        }

        if (variable is not null)
        {
            return ByteString.CopyFromUtf8(valueOf(variable) ?? throw new StackFileException(map.Location, $"variable {variable}, the source of {kind} \"{declared.Key}\", is not set"));
        }

        try
        {
            return ByteString.CopyFrom(_home!.Read(file ?? throw new StackFileException(map.Location, $"the {kind} \"{declared.Key}\" has no file"), LargestConfig));
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw new StackFileException(map.Location, $"cannot read the file of {kind} \"{declared.Key}\": {e.Message}");
        }
    }
}
