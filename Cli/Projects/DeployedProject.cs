using System.CommandLine;
using SwarmOrleans.Cli.Contexts;
using SwarmOrleans.Cli.Platform;
using SwarmOrleans.Cli.Progress;
using SwarmOrleans.Compose.Projects;

namespace SwarmOrleans.Cli.Projects;

/// <summary>A project as the cluster has it.</summary>
/// <param name="Name">Its name.</param>
/// <param name="Services">Its deployed services; none if it is not deployed.</param>
/// <param name="Files">Null if there are none, or they were not needed.</param>
internal sealed record DeployedProject(string Name, IReadOnlyList<ServiceState> Services, Project? Files)
{
    public DependencyGraph Graph => new(Services.Select(state => state.Service.Spec));

    /// <summary>It reads the files only if no service is named, or one that is not deployed.</summary>
    public static async Task<DeployedProject> ReadAsync(
        GlobalOptions globals,
        ProjectInput input,
        ParseResult result,
        string[] named,
        CancellationToken cancellationToken)
    {
        var reader = input.HasOwnFiles(result) ? await input.OpenLocalAsync(result, [], cancellationToken) : null;
        var name = reader?.ReadName() ?? await input.ReadNameAsync(result, cancellationToken);
        var services = await StackState.ReadAsync(globals.Connect(result), name, cancellationToken);
        var project = new DeployedProject(name, services, Files: null);
        var needsFiles = named.Length == 0 || named.Any(key => project.Find(key) is null);
        if (!needsFiles || reader is null)
        {
            return project;
        }

        reader = await input.WithStoredAsync(result, reader, cancellationToken);
        return project with { Files = reader.Read(readsContent: false) };
    }

    public ServiceState? Find(string key) =>
        Services.FirstOrDefault(state => state.Name == ProjectNames.Service(Name, key));

    /// <summary>The deployed services with these swarm names.</summary>
    public List<ServiceState> Named(IEnumerable<string> names) =>
        [.. Services.IntersectBy(names, state => state.Name).OrderBy(state => state.Name, StringComparer.Ordinal)];

    /// <summary>The deployed ones of the named services. If none is named, of those that the files enable.</summary>
    /// <exception cref="CommandException">Neither the cluster nor the files have a named service.</exception>
    public List<ServiceState> Select(IReadOnlyCollection<string> keys)
    {
        if (keys.FirstOrDefault(key => Find(key) is null && Files?.Services.All.Contains(key) != true) is { } unknown)
        {
            throw new CommandException($"project {Name} has no service {unknown}");
        }

        var selected = keys.Count > 0 ? keys : Files?.Services.Enabled;
        return Named(selected?.Select(key => ProjectNames.Service(Name, key)) ?? Services.Select(state => state.Name));
    }
}
