using Orleans;
using SwarmOrleans.Silo.History;

namespace SwarmOrleans.Silo.Grains;

[OnManager]
internal sealed class HistoryKeeperGrain(HistoryCache cache) : Grain, IHistoryKeeperGrain
{
    public Task<bool> AddAsync(string serviceId, Decision[] next) => Task.FromResult(cache.Add(serviceId, next));

    public Task ReplaceAsync(string serviceId, Decision[] all)
    {
        cache.Replace(serviceId, all);
        return Task.CompletedTask;
    }

    public Task<Decision[]> GetAsync(string serviceId) => Task.FromResult<Decision[]>([.. cache.Of(serviceId)]);

    public Task<Dictionary<string, Decision[]>> AllAsync() => Task.FromResult(new Dictionary<string, Decision[]>(cache.All()));
}
