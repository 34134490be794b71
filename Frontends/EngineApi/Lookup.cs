using Grpc.Core;
using SwarmOrleans.Contracts;
using SwarmOrleans.EngineApi.Http;

namespace SwarmOrleans.EngineApi;

/// <summary>Finds the object that a path names: by its whole id, else by its name, else by the start of its id.</summary>
internal sealed class Lookup(SwarmClients swarm)
{
    private const int IdLength = 25;

    public Task<Service> ServiceAsync(string term, CancellationToken cancellationToken) => FindAsync<Service>("service", term, s => s.Id, async (names, ids) =>
    {
        var answer = await swarm.Control.ListServicesAsync(
            new ListServicesRequest { Filters = new() { Names = { names }, IdPrefixes = { ids } } }, cancellationToken: cancellationToken);

        // One that is being removed has gone for its users, though its tasks still stop.
        return answer.Services.Where(s => !s.PendingDelete);
    });

    public Task<SwarmTask> TaskAsync(string term, CancellationToken cancellationToken) => FindAsync<SwarmTask>("task", term, t => t.Id, async (names, ids) =>
        (await swarm.Control.ListTasksAsync(
            new ListTasksRequest { Filters = new() { Names = { names }, IdPrefixes = { ids } } }, cancellationToken: cancellationToken)).Tasks);

    public async Task<Node> NodeAsync(string term, CancellationToken cancellationToken)
    {
        if (term.Length == IdLength)
        {
            // Tools ask for the nodes of their tasks one by one, by id.
            try
            {
                return (await swarm.Control.GetNodeAsync(new GetNodeRequest { NodeId = term }, cancellationToken: cancellationToken)).Node;
            }
            catch (RpcException e) when (e.StatusCode == StatusCode.NotFound)
            {
                // A name can be as long as an id.
            }
        }

        return await FindAsync<Node>("node", term, n => n.Id, async (names, ids) =>
        {
            var answer = await swarm.Control.ListNodesAsync(
                new ListNodesRequest { Filters = new() { Names = { names }, IdPrefixes = { ids } } }, cancellationToken: cancellationToken);
            return names.Count > 0 ? MemberEngines.Disambiguate(answer.Nodes) : answer.Nodes;
        });
    }

    public Task<Secret> SecretAsync(string term, CancellationToken cancellationToken) => FindAsync<Secret>("secret", term, s => s.Id, async (names, ids) =>
        (await swarm.Control.ListSecretsAsync(
            new ListSecretsRequest { Filters = new() { Names = { names }, IdPrefixes = { ids } } }, cancellationToken: cancellationToken)).Secrets);

    public Task<Config> ConfigAsync(string term, CancellationToken cancellationToken) => FindAsync<Config>("config", term, c => c.Id, async (names, ids) =>
        (await swarm.Control.ListConfigsAsync(
            new ListConfigsRequest { Filters = new() { Names = { names }, IdPrefixes = { ids } } }, cancellationToken: cancellationToken)).Configs);

    public Task<Network> NetworkAsync(string term, CancellationToken cancellationToken) => FindAsync<Network>("network", term, n => n.Id, async (names, ids) =>
        (await swarm.Control.ListNetworksAsync(
            new ListNetworksRequest { Filters = new() { Names = { names }, IdPrefixes = { ids } } }, cancellationToken: cancellationToken))
        .Networks.Where(n => !n.PendingDelete));

    private static async Task<T> FindAsync<T>(
        string kind, string term, Func<T, string> idOf, Func<IReadOnlyList<string>, IReadOnlyList<string>, Task<IEnumerable<T>>> list)
        where T : class
    {
        if (term.Length == IdLength && (await list([], [term])).FirstOrDefault(item => idOf(item) == term) is { } exact)
        {
            return exact;
        }

        var found = (await list([term], [])).ToList();
        if (found.Count == 0)
        {
            found = [.. await list([], [term])];
        }

        return found.Count switch
        {
            1 => found[0],
            0 => throw ApiException.NotFound($"{kind} {term} not found"),
            _ => throw ApiException.BadRequest($"{kind} {term} is ambiguous ({found.Count} matches found)"),
        };
    }
}
