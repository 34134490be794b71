using Orleans;
using Orleans.Placement;
using SwarmOrleans.Silo.History;

namespace SwarmOrleans.Silo.Grains;

[PreferLocalPlacement]
internal sealed class ServiceHistoryGrain(ManagerHistory history) : Grain, IServiceHistoryGrain
{
    public Task AddAsync(Decision[] decisions)
    {
        history.Journal.Import(this.GetPrimaryKeyString(), decisions);
        return Task.CompletedTask;
    }

    public Task<Decision[]> ListAsync() => history.Journal.ExportAsync(this.GetPrimaryKeyString());
}
