using Orleans;
using Orleans.Placement;
using SwarmOrleans.Contracts;
using SwarmOrleans.GrainInterfaces;
using SwarmOrleans.Silo.Reconciling;
using SwarmOrleans.Silo.Stats;
using SwarmOrleans.Store;

namespace SwarmOrleans.Silo.Grains;

[PreferLocalPlacement]
internal sealed class NodeGrain(NodeRunner runner, ISwarmStore store) : SamplingGrain<NodeSamples>, INodeGrain, INodeUsageGrain
{
    public Task<ReconcileResult> ReconcileAsync() => runner.ReconcileAsync(this.GetPrimaryKeyString(), CancellationToken.None);

    public Task AddAsync(UsagePoint? host, TaskSample[] tasks) => Samples.UpdateAsync(samples => samples.Add(host, tasks, Now, id => store.Current.Find<SwarmTask>(id) is not null));

    public async Task<UsageHistory> GetUsageAsync() => (await Samples.GetAsync()).History();

    public async Task<UsageHistory> GetTaskUsageAsync(string taskId) => (await Samples.GetAsync()).HistoryOf(taskId);

    public async Task<CurrentUsage> GetCurrentAsync() => (await Samples.GetAsync()).Current(Now);
}
