using Orleans;
using Orleans.Runtime;
using SwarmOrleans.Silo.History;

namespace SwarmOrleans.Silo.Grains;

/// <summary>Replicates service histories to all managers, so that they survive while any one runs. Unresponsive replicas are skipped.</summary>
internal sealed class HistoryReplicas(IGrainFactory grains, IClusterMembershipService members, ILocalSiloDetails self, HistoryCache cache, TimeProvider time)
{
    private static readonly TimeSpan CallTimeout = TimeSpan.FromSeconds(2);

    /// <summary>The copy that goes the farthest.</summary>
    public async Task<Decision[]> NewestAsync(string serviceId)
    {
        var others = await Task.WhenAll(Others().Select(m => TryAsync(m, keeper => keeper.GetAsync(serviceId))));
        return others.OfType<Decision[]>().Append([.. cache.Of(serviceId)]).MaxBy(d => d.Length == 0 ? 0 : d[^1].Number)!;
    }

    /// <summary>Gives all managers what is new; one that lacks more gets everything.</summary>
    public Task AddAsync(string serviceId, Decision[] next, Decision[] all)
    {
        if (!cache.Add(serviceId, next))
        {
            cache.Replace(serviceId, all);
        }

        return Task.WhenAll(Others().Select(m => TryAsync(m, async keeper =>
        {
            if (!await keeper.AddAsync(serviceId, next))
            {
                await keeper.ReplaceAsync(serviceId, all);
            }

            return true;
        })));
    }

    /// <summary>Fetches the histories of services that stay quiet now, when this manager has started.</summary>
    public async Task CatchUpAsync()
    {
        foreach (var manager in Others())
        {
            if (await TryAsync(manager, keeper => keeper.AllAsync()) is { Count: > 0 } all)
            {
                foreach (var (serviceId, decisions) in all)
                {
                    cache.Replace(serviceId, decisions);
                }

                return;
            }
        }
    }

    private IEnumerable<string> Others() =>
        members.CurrentSnapshot.Members.Values.Where(m => m.Status == SiloStatus.Active && m.Name != self.Name).Select(m => m.Name).Distinct();

    private async Task<T?> TryAsync<T>(string manager, Func<IHistoryKeeperGrain, Task<T>> call)
    {
        try
        {
            return await call(grains.GetGrain<IHistoryKeeperGrain>(manager)).WaitAsync(CallTimeout, time);
        }
#pragma warning disable CA1031 // Whatever fails here costs a copy of histories, and nothing that makes tasks may end for it.
        catch (Exception)
#pragma warning restore CA1031
        {
            return default;
        }
    }
}
