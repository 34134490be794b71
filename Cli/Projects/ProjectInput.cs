using System.CommandLine;
using SwarmOrleans.Cli.Contexts;
using SwarmOrleans.Cli.Platform;
using SwarmOrleans.Compose.Projects;
using SwarmOrleans.Compose.Variables;

namespace SwarmOrleans.Cli.Projects;

/// <summary>The options of <c>swarmctl compose</c> that say which project is meant, and Compose's file discovery.</summary>
internal sealed class ProjectInput(GlobalOptions globals)
{
    private static readonly string[] FileNames = ["compose.yaml", "compose.yml", "docker-compose.yml", "docker-compose.yaml"];
    private static readonly string[] OverrideNames = ["compose.override.yml", "compose.override.yaml", "docker-compose.override.yml", "docker-compose.override.yaml"];

    private readonly Option<string[]> _files = new("--file", "-f") { Description = "Compose file, or - for standard input; several files are merged in order", Recursive = true };
    private readonly Option<string?> _name = new("--project-name", "-p") { Description = "project name, which is also the stack's name", Recursive = true };
    private readonly Option<string?> _directory = new("--project-directory") { Description = "base of relative paths; the directory of the first file by default", Recursive = true };
    private readonly Option<string[]> _profiles = new("--profile") { Description = "enable the services of a profile, or * for all", Recursive = true };
    private readonly Option<string[]> _variables = new("--env-file") { Description = "file of variables for interpolation; .env in the project directory by default", Recursive = true };
    private readonly Option<string[]> _ignored = new("--ignore") { Description = "leave out a key that would be refused, such as cpuset", HelpName = "KEY", Recursive = true };

    private readonly Option<bool> _compatibility = new("--compatibility")
    {
        Description = "also name built images PROJECT_SERVICE, as Compose 1 did; deploy sections always apply",
        Recursive = true,
    };

    private readonly StoredVariableInput _stored = new(globals);

    // A file may be a pipe, which can be read only once.
    private (ParseResult Of, ProjectSource Source)? _opened;

    public void AddTo(Command command) => Array.ForEach<Option>(
        [_files, _name, _directory, _profiles, _variables, _stored.Priority, _ignored, _compatibility], command.Add);

    public IReadOnlyList<string> IgnoredKeys(ParseResult result) => [.. (result.GetValue(_ignored) ?? []).SelectMany(keys => Split(keys, ","))];

    /// <summary>With <c>-p</c> or its variable, no file is needed.</summary>
    public async Task<string> ReadNameAsync(ParseResult result, CancellationToken cancellationToken) =>
        (result.GetValue(_name) ?? Environment.GetEnvironmentVariable(ProjectReader.NameVariable)) is { Length: > 0 } name ? name
        : (await OpenLocalAsync(result, [], cancellationToken)).ReadName();

    /// <summary>With <c>-p</c> and no <c>-f</c>, a discovered file may be another project's.</summary>
    public bool IsNamedOnly(ParseResult result) => result.GetValue(_files) is not { Length: > 0 } && result.GetValue(_name) is not null;

    public bool HasFiles(ParseResult result) => !IsNamedOnly(result) || Discover(DirectoryOf(result.GetValue(_directory), [])) is not null;

    /// <summary>There are files, whether or not they are those of the named project.</summary>
    public bool CanOpen(ParseResult result)
    {
        var hasName = result.GetValue(_name) is not null
            || Environment.GetEnvironmentVariable(ProjectReader.NameVariable) is { Length: > 0 };
        return !hasName
            || result.GetValue(_files) is { Length: > 0 }
            || Environment.GetEnvironmentVariable("COMPOSE_FILE") is { Length: > 0 }
            || Discover(DirectoryOf(result.GetValue(_directory), [])) is not null;
    }

    public bool HasOwnFiles(ParseResult result) => !IsNamedOnly(result) && CanOpen(result);

    /// <summary>Opens the files, with the variables that the swarm stores for the project.</summary>
    public async Task<ProjectReader> OpenAsync(
        ParseResult result, IReadOnlyList<string> services, CancellationToken cancellationToken) =>
        await WithStoredAsync(result, await OpenLocalAsync(result, services, cancellationToken), cancellationToken);

    public async Task<ProjectReader> WithStoredAsync(
        ParseResult result, ProjectReader reader, CancellationToken cancellationToken)
    {
        reader.Variables = await _stored.AddAsync(result, reader.ReadName(), reader.Variables, cancellationToken);
        return reader;
    }

    /// <summary>As <see cref="OpenAsync"/>, for the commands that also work without a swarm.</summary>
    public async Task<ProjectReader> OpenAnywhereAsync(
        ParseResult result, IReadOnlyList<string> services, CancellationToken cancellationToken)
    {
        var reader = await OpenLocalAsync(result, services, cancellationToken);
        reader.Variables = await _stored.TryAddAsync(result, reader.ReadName(), reader.Variables, cancellationToken);
        return reader;
    }

    /// <summary>Opens the files without the stored variables.</summary>
    public async Task<ProjectReader> OpenLocalAsync(
        ParseResult result, IReadOnlyList<string> services, CancellationToken cancellationToken)
    {
        if (_opened is { } opened && opened.Of == result)
        {
            return new ProjectReader(opened.Source with { Services = services }, new StackFiles());
        }

        var (files, directory) = (result.GetValue(_files) ?? [], result.GetValue(_directory));
        var given = result.GetValue(_variables) is { Length: > 0 } named ? named : Split(Environment.GetEnvironmentVariable("COMPOSE_ENV_FILES"), ",");

        // The .env of the working directory can name the files, and takes precedence over that of their directory.
        var start = DirectoryOf(directory, files);
        var first = await ReadVariablesAsync(given.Length > 0 ? given : DotEnvIn(start));
        var variables = new VariableSources(Environment.GetEnvironmentVariable) { Groups = [first] };
        var separator = variables.SettingOf("COMPOSE_PATH_SEPARATOR") ?? Path.PathSeparator.ToString();
        files = files.Length > 0 ? files : Split(variables.SettingOf("COMPOSE_FILE"), separator);
        files = files.Length > 0 ? files
            : Discover(start) ?? throw new CommandException($"cannot find {string.Join(", ", FileNames)} in {start} or its parents; name a file with -f");
        directory = DirectoryOf(directory, files);
        var second = await ReadVariablesAsync(given.Length > 0 || directory == start ? [] : DotEnvIn(directory));
        variables = variables with { Groups = [first, second] };
        var source = new ProjectSource(await ArgumentFiles.ReadAsync(globals, files, cancellationToken), directory, variables.SettingOf)
        {
            Name = result.GetValue(_name),
            Profiles = result.GetValue(_profiles) is { Length: > 0 } profiles ? profiles : Split(variables.SettingOf("COMPOSE_PROFILES"), ","),
            Services = services,
            IgnoredKeys = IgnoredKeys(result),
            HasLegacyNames = result.GetValue(_compatibility),
            Variables = variables,
        };
        _opened = (result, source);
        return new ProjectReader(source, new StackFiles());

        Task<IReadOnlyList<VariableFile>> ReadVariablesAsync(string[] paths) =>
            ArgumentFiles.ReadVariablesAsync(globals, paths, cancellationToken);
    }

    /// <summary>The keys of the named services.</summary>
    public Task<string[]> KeysAsync(ParseResult result, Argument<string[]> services, CancellationToken stop) =>
        new ServiceKeys(globals, this, result).ReadAsync(result.GetValue(services)!, stop);

    /// <summary>The same without a swarm.</summary>
    public Task<string[]> LocalKeysAsync(ParseResult result, Argument<string[]> services, CancellationToken stop) =>
        new ServiceKeys(globals, this, result) { AsksSwarm = false }.ReadAsync(result.GetValue(services)!, stop);

    public static Argument<string[]> ServicesArgument() => new("SERVICE") { Arity = ArgumentArity.ZeroOrMore };

    private static string[] Split(string? text, string separator) => text?.Split(separator, StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries) ?? [];

    private static string[] DotEnvIn(string directory) => FirstIn(directory, [".env"]);

    private static string[] FirstIn(string directory, string[] names) => [.. names.Select(n => Path.Combine(directory, n)).Where(File.Exists).Take(1)];

    private static string DirectoryOf(string? given, string[] files) =>
        Path.TrimEndingDirectorySeparator(given is { Length: > 0 } ? Path.GetFullPath(given) : StackFiles.DirectoryOf(files.FirstOrDefault(StackFiles.StandardInput)));

    private static string[]? Discover(string start)
    {
        for (var directory = start; Directory.Exists(directory); directory = Path.GetDirectoryName(directory))
        {
            if (FirstIn(directory, FileNames) is [var file])
            {
                return [file, .. FirstIn(directory, OverrideNames)];
            }
        }

        return null;
    }
}
