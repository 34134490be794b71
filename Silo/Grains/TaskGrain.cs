using Orleans;
using Orleans.Placement;
using SwarmOrleans.Contracts;
using SwarmOrleans.GrainInterfaces;
using SwarmOrleans.Store;

namespace SwarmOrleans.Silo.Grains;

[PreferLocalPlacement]
internal sealed class TaskGrain(TaskRouter router, ISwarmStore store) : Grain, ITaskGrain, ITaskUsageGrain
{
    public Task<string?> RouteAsync() => Task.FromResult(router.ManagerOf(this.GetPrimaryKeyString()));

    public Task<UsageHistory> GetUsageAsync() => store.Current.Find<SwarmTask>(this.GetPrimaryKeyString()) is { NodeId.Length: > 0 } task
        ? GrainFactory.GetGrain<INodeUsageGrain>(task.NodeId).GetTaskUsageAsync(task.Id)
        : Task.FromResult(new UsageHistory([], 0));
}
