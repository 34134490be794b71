using SwarmOrleans.Cli.Platform;
using SwarmOrleans.Contracts;
using ControlRpc = SwarmOrleans.Contracts.Control;

namespace SwarmOrleans.Cli.Objects;

/// <summary>Finds objects by ID, then by name (CLI-2), ignoring case, then by ID prefix.</summary>
internal static class Lookup
{
    public static async Task<Cluster> ClusterAsync(ControlRpc.ControlClient client, string text, CancellationToken cancellationToken)
    {
        var all = (await client.ListClustersAsync(new ListClustersRequest(), cancellationToken: cancellationToken)).Clusters;
        return One("cluster", text, all, c => c.Id, c => c.Spec.Annotations.Name);
    }

    // A node is known by its annotation or its host name; the list's filter knows the latter only.
    public static async Task<Node> NodeAsync(ControlRpc.ControlClient client, string text, CancellationToken cancellationToken)
    {
        var all = (await client.ListNodesAsync(new ListNodesRequest(), cancellationToken: cancellationToken)).Nodes;
        var named = all.Where(n => NameOf(n) == text).ToList();
        return One("node", text, [.. all.Where(n => NameOf(n) != text), .. MemberEngines.Disambiguate(named)], n => n.Id, NameOf);
    }

    /// <summary>It takes no short name, but its error has the full one.</summary>
    public static async Task<Service> ServiceAsync(
        ControlRpc.ControlClient client, string text, CancellationToken cancellationToken) =>
        await OrNullAsync(ExactServiceAsync(client, text, cancellationToken))
        ?? throw ShortNames.NotFound(text, await ShortNames.ListAsync(client, text, cancellationToken));

    public static Task<Service> ExactServiceAsync(ControlRpc.ControlClient client, string text, CancellationToken cancellationToken) => FindAsync(
        "service",
        text,
        async filters => (await client.ListServicesAsync(new ListServicesRequest { Filters = filters }, cancellationToken: cancellationToken)).Services,
        new ListServicesRequest.Types.Filters { Names = { text } },
        new ListServicesRequest.Types.Filters { IdPrefixes = { text } },
        s => s.Id,
        s => s.Spec.Annotations.Name);

    public static Task<Network> NetworkAsync(ControlRpc.ControlClient client, string text, CancellationToken cancellationToken) => FindAsync(
        "network",
        text,
        async filters => (await client.ListNetworksAsync(new ListNetworksRequest { Filters = filters }, cancellationToken: cancellationToken)).Networks,
        new ListNetworksRequest.Types.Filters { Names = { text } },
        new ListNetworksRequest.Types.Filters { IdPrefixes = { text } },
        n => n.Id,
        n => n.Spec.Annotations.Name);

    public static Task<Secret> SecretAsync(ControlRpc.ControlClient client, string text, CancellationToken cancellationToken) => FindAsync(
        "secret",
        text,
        async filters => (await client.ListSecretsAsync(new ListSecretsRequest { Filters = filters }, cancellationToken: cancellationToken)).Secrets,
        new ListSecretsRequest.Types.Filters { Names = { text } },
        new ListSecretsRequest.Types.Filters { IdPrefixes = { text } },
        s => s.Id,
        s => s.Spec.Annotations.Name);

    public static Task<Config> ConfigAsync(ControlRpc.ControlClient client, string text, CancellationToken cancellationToken) => FindAsync(
        "config",
        text,
        async filters => (await client.ListConfigsAsync(new ListConfigsRequest { Filters = filters }, cancellationToken: cancellationToken)).Configs,
        new ListConfigsRequest.Types.Filters { Names = { text } },
        new ListConfigsRequest.Types.Filters { IdPrefixes = { text } },
        c => c.Id,
        c => c.Spec.Annotations.Name);

    public static Task<Volume> VolumeAsync(ControlRpc.ControlClient client, string text, CancellationToken cancellationToken) => FindAsync(
        "volume",
        text,
        async filters => (await client.ListVolumesAsync(new ListVolumesRequest { Filters = filters }, cancellationToken: cancellationToken)).Volumes,
        new ListVolumesRequest.Types.Filters { Names = { text } },
        new ListVolumesRequest.Types.Filters { IdPrefixes = { text } },
        v => v.Id,
        v => v.Spec.Annotations.Name);

    public static async Task<SwarmTask> TaskAsync(ControlRpc.ControlClient client, string text, CancellationToken cancellationToken)
    {
        var request = new ListTasksRequest { Filters = new ListTasksRequest.Types.Filters { IdPrefixes = { text } } };
        var all = (await client.ListTasksAsync(request, cancellationToken: cancellationToken)).Tasks;
        var named = all.Count == 0 ? await TaskNames.FindAsync(client, text, cancellationToken) : null;
        return named ?? One("task", text, all, t => t.Id, _ => "");
    }

    /// <summary>Null if the lookup finds nothing.</summary>
    public static async Task<T?> OrNullAsync<T>(Task<T> lookup)
        where T : class
    {
        try
        {
            return await lookup;
        }
        catch (CommandException e) when (e.IsNotFound)
        {
            return null;
        }
    }

    public static string NameOf(Node node) =>
        node.Spec?.Annotations is { Name.Length: > 0 } annotations ? annotations.Name : node.Description?.Hostname ?? "";

    // Only what has the name or the beginning of the id is asked for.
    private static async Task<T> FindAsync<T, TFilters>(
        string kind,
        string text,
        Func<TFilters, Task<Google.Protobuf.Collections.RepeatedField<T>>> list,
        TFilters byName,
        TFilters byId,
        Func<T, string> idOf,
        Func<T, string> nameOf) => One(kind, text, [.. (await list(byId)).Concat(await list(byName)).DistinctBy(idOf)], idOf, nameOf);

    private static T One<T>(string kind, string text, IReadOnlyCollection<T> all, Func<T, string> idOf, Func<T, string> nameOf)
    {
        var found = all.Where(o => idOf(o) == text).ToList();
        if (found.Count == 0)
        {
            found = [.. all.Where(o => nameOf(o) == text)];
        }

        if (found.Count == 0)
        {
            found = [.. all.Where(o => nameOf(o).Equals(text, StringComparison.OrdinalIgnoreCase))];
        }

        if (found.Count == 0)
        {
            found = [.. all.Where(o => idOf(o).StartsWith(text, StringComparison.Ordinal))];
        }

        return found.Count switch
        {
            1 => found[0],
            0 => throw new CommandException($"{kind} {text} not found") { IsNotFound = true },
            _ => throw new CommandException($"{kind} {text} is ambiguous ({found.Count} matches found)"),
        };
    }
}
