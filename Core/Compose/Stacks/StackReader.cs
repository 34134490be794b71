using Google.Protobuf;
using SwarmOrleans.Compose.Grammars;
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

    private StackDirectory? _home;

    /// <summary>The variables that the files have asked for.</summary>
    public IReadOnlyCollection<string> UsedVariables => Interpolation.Used;

    /// <summary>Those of them in whose place there is nothing, since they are not set.</summary>
    public IReadOnlyCollection<string> MissingVariables => Interpolation.Missing;

    /// <summary>False to validate only: secrets and configs stay empty.</summary>
    internal bool ReadsContent { get; init; } = true;

    /// <summary>Collects the problems of stack files, and the sources of their variables.</summary>
    internal Warnings Warnings { get; init; } = new();

    private Interpolation Interpolation => field ??= new(valueOf) { IsForStack = true, Log = Warnings.Variables.Log };

    /// <summary>Reads files of which later ones add to earlier ones, or take their place.</summary>
    /// <param name="contents">Name and content of each; at least one.</param>
    /// <exception cref="StackFileException">One of them cannot be used.</exception>
    public Stack Read(IReadOnlyList<(string File, byte[] Content)> contents)
    {
        return Read(new MapReader(StackMerge.Read(contents), Interpolation, Warnings), new StackDirectory(files, contents[0].File));
    }

    /// <summary>Reads merged stack files or a loaded Compose project.</summary>
    internal Stack Read(MapReader file, StackDirectory home)
    {
        _home = home;
        CheckVersion(file);
        file.Text("name");
        var environment = file.Text(Projects.ProjectNames.EnvironmentKey) ?? "";
        file.Ignore("", "models");
        file.Refuse("include", "merge files by repeating -c, or use \"swarmctl compose up\"");
        var declared = new DeclaredObjects(stack, file);
        var reader = new ServiceReader(stack, declared, _home, valueOf);
        var services = file.Named("services")
            .Select(s => file.Warnings.Variables.Log.For(
                StackNames.Service(stack, s.Name, file.IsProject),
                () => reader.Read(s.Name, file.MapOf($"services.{s.Name}", s.Value))))
            .ToList();
        file.End();
        declared.EndVolumes();

        // Compose does not read the files of secrets and configs that no enabled service uses.
        var secrets = services.SelectMany(s => s.Task.Container.Secrets).Select(s => s.SecretName).ToHashSet(StringComparer.Ordinal);
        secrets.UnionWith(services.SelectMany(Routes.LabelledSecrets));
        var configs = services.SelectMany(s => s.Task.Container.Configs).Select(c => c.ConfigName).ToHashSet(StringComparer.Ordinal);
        return new Stack(
            [.. declared.UsedNetworks.Select(n => NetworkReader.Read(stack, n))],
            [.. declared.Secrets.Where(s => !file.IsProject || secrets.Contains(s.Name)).Select(ReadSecret)],
            [.. declared.Configs.Where(c => !file.IsProject || configs.Contains(c.Name)).Select(ReadConfig)],
            services,
            file.Warnings.IgnoredKeys,
            file.Warnings.Notes)
        {
            ExternalVolumes = [.. declared.ExternalVolumes],
            Environment = environment,
            Locations = file.Named("services").Select(s => (Kind: "service", Name: StackNames.Service(stack, s.Name, file.IsProject), s.Value.Location))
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
            throw new StackFileException(file.Value("version")!.Location, $"version: \"{version}\" is not supported; use 3.0 to 3.13, omit the version, or use \"swarmctl compose up\"");
        }
    }

    private StackObject<SecretSpec> ReadSecret(Declaration secret) => secret.IsExternal ? new(secret.Name, null) : new(secret.Name, new SecretSpec
    {
        Annotations = StackNames.Annotations(stack, secret.Name, secret.Map?.Pairs("labels") ?? []),
        Driver = ReadDriver(secret.Map),
        Templating = ReadTemplating(secret.Map),
        Data = secret.Map?.Text("driver") is { Length: > 0 } ? ByteString.Empty : ReadContent("secret", secret),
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
        if (text is not null || !ReadsContent)
        {
            return ByteString.CopyFromUtf8(text ?? "");
        }

        if (variable is not null)
        {
            return ByteString.CopyFromUtf8(valueOf(variable) ?? throw new StackFileException(map.Location, $"variable {variable}, the source of {kind} \"{declared.Key}\", is not set"));
        }

        try
        {
            var content = _home!.Read(file ?? throw new StackFileException(map.Location, $"the {kind} \"{declared.Key}\" has no file"), LargestConfig);
            return ByteString.CopyFrom(DecryptOnRequest(map, file, content));
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw new StackFileException(map.Location, $"cannot read the file of {kind} \"{declared.Key}\": {e.Message}");
        }
    }

    // An application may decrypt its own files.
    private byte[] DecryptOnRequest(MapReader map, string path, byte[] content)
    {
        var isRequested = map.Flag(SopsFile.DecryptKey);
        var encrypted = SopsFile.Recognize(path, content);
        if (isRequested == true)
        {
            var file = encrypted ?? throw new IOException($"{SopsFile.DecryptKey}: {path} is not encrypted with SOPS");
            return files.Decrypt(file, file.Format);
        }

        if (isRequested is null && encrypted is not null)
        {
            map.Warnings.Note(
                map.Location,
                $"{path} stays encrypted with SOPS; set {SopsFile.DecryptKey} to true, or to false if you want that");
        }

        return content;
    }
}
