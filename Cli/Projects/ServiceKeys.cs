using System.CommandLine;
using SwarmOrleans.Cli.Contexts;
using SwarmOrleans.Cli.Objects;
using SwarmOrleans.Cli.Platform;
using SwarmOrleans.Compose.Projects;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.Cli.Projects;

/// <summary>
/// Turns the names that lists print, <c>shop_web</c> and <c>shop_web.1</c>, into the key <c>web</c>. A word that is a
/// key itself stays, and so does an unknown one.
/// </summary>
internal sealed class ServiceKeys(GlobalOptions globals, ProjectInput input, ParseResult result)
{
    /// <summary>False for a command that works on the files alone.</summary>
    public bool AsksSwarm { get; init; } = true;

    /// <summary>The command only reads, so a replica may stand for its whole service.</summary>
    public bool TakesReplicas { get; init; }

    /// <exception cref="CommandException">A word names one of several replicas.</exception>
    public async Task<string[]> ReadAsync(IEnumerable<string> words, CancellationToken cancellationToken)
    {
        var keys = new List<string>();
        foreach (var word in words)
        {
            var found = await FindAsync(word, cancellationToken);
            if (found.Replica is not null && !found.IsOnlyReplica && AsksSwarm && !TakesReplicas)
            {
                throw new CommandException($"{word} is one replica, and this command acts on all; name {found.Key}");
            }

            keys.Add(found.Key);
        }

        return [.. keys];
    }

    public async Task<ServiceKey> FindAsync(string word, CancellationToken cancellationToken)
    {
        if (!word.Contains('_', StringComparison.Ordinal))
        {
            return new ServiceKey(word);
        }

        var project = await input.ReadNameAsync(result, cancellationToken);
        if (!word.StartsWith($"{project}_", StringComparison.Ordinal))
        {
            return new ServiceKey(word);
        }

        IReadOnlyList<Service> deployed = AsksSwarm
            ? await StackServices.ListAsync(globals.Client(result), project, leaving: false, cancellationToken)
            : [];
        var keys = deployed.Select(service => StackServices.KeyOf(project, service.Spec)).ToList();
        if (!keys.Contains(word) && input.CanOpen(result))
        {
            keys.AddRange((await input.OpenLocalAsync(result, [], cancellationToken)).ReadKeys());
        }

        var parts = word.Split('@')[0].Split('.', 2);
        var key = keys.Find(candidate => ProjectNames.Service(project, candidate) == parts[0]);
        if (key is null || keys.Contains(word) || keys.Contains(parts[0]))
        {
            return new ServiceKey(word);
        }

        var spec = deployed.FirstOrDefault(service => service.Spec.Annotations.Name == parts[0])?.Spec;
        return new ServiceKey(key, parts.ElementAtOrDefault(1), parts is [_, "1"] && spec?.Replicated?.Replicas == 1);
    }
}

/// <summary>A service of a project, with the slot or node of a replica if one was named.</summary>
internal sealed record ServiceKey(string Key, string? Replica = null, bool IsOnlyReplica = false);
