using Orleans;
using SwarmOrleans.Silo.History;

namespace SwarmOrleans.Silo.Grains;

/// <summary>The decisions about one service, for managers of version 0.3.0. The key is the service's id.</summary>
public interface IServiceHistoryGrain : IGrainWithStringKey
{
    /// <summary>Adds a batch, whose numbers are not yet given.</summary>
    Task AddAsync(Decision[] decisions);

    /// <summary>The decisions that are kept, the oldest first.</summary>
    Task<Decision[]> ListAsync();
}

/// <summary>The same for all services. The key is the node id of the manager to which the grain is pinned.</summary>
public interface IHistoryKeeperGrain : IGrainWithStringKey
{
    /// <summary>Adds what follows on what is there; false when something in between is missing.</summary>
    Task<bool> AddAsync(string serviceId, Decision[] next);

    /// <summary>Puts a whole history in the place of an older one.</summary>
    Task ReplaceAsync(string serviceId, Decision[] all);

    /// <summary>One service's history.</summary>
    Task<Decision[]> GetAsync(string serviceId);

    /// <summary>All histories, for a manager that has none.</summary>
    Task<Dictionary<string, Decision[]>> AllAsync();
}
