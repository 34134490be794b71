using Orleans;
using Orleans.Placement;

namespace SwarmOrleans.Silo.Grains;

[PreferLocalPlacement]
internal sealed partial class TaskGrain(TaskRouter router) : Grain, ITaskGrain
{
    public Task<string?> RouteAsync() => Task.FromResult(router.ManagerOf(this.GetPrimaryKeyString()));
}
