using Orleans;
using Orleans.Placement;
using SwarmOrleans.Silo.History;

namespace SwarmOrleans.Silo.Grains;

[PreferLocalPlacement]
internal sealed class ServiceHistoryGrain(HistoryReplicas replicas) : Grain, IServiceHistoryGrain
{
    private Decision[] _all = [];

    public override async Task OnActivateAsync(CancellationToken cancellationToken) => _all = await replicas.NewestAsync(this.GetPrimaryKeyString());

    public Task AddAsync(Decision[] decisions)
    {
        var last = _all.Length == 0 ? 0 : _all[^1].Number;
        Decision[] next = [.. decisions.Select((d, i) => d with { Number = last + i + 1 })];
        _all = HistoryCache.Latest([.. _all, .. next]);
        return replicas.AddAsync(this.GetPrimaryKeyString(), next, _all);
    }

    public Task<Decision[]> ListAsync() => Task.FromResult(_all);
}
