using Orleans.Concurrency;
using SwarmOrleans.Contracts;
using SwarmOrleans.GrainInterfaces;
using SwarmOrleans.Silo.Stats;
using SwarmOrleans.Store;

namespace SwarmOrleans.Silo.Grains;

// Reentrant, so that no call waits while the samples are saved.
[Reentrant]
internal sealed class NodeUsageShardGrain(ISwarmStore store) : SamplingGrain<NodeUsageShard>, INodeUsageShardGrain
{
    public Task AddAsync(NodeSample[] samples) => Samples.UpdateAsync(shard => shard.Add(samples, Now, TaskExists));

    public async Task<UsageHistory> GetUsageAsync(string nodeId) => (await SamplesOfAsync(nodeId)).History();

    public async Task<UsageHistory> GetTaskUsageAsync(string nodeId, string taskId) =>
        (await SamplesOfAsync(nodeId)).HistoryOf(taskId);

    public async Task<CurrentUsage> GetCurrentAsync(string nodeId) => (await SamplesOfAsync(nodeId)).Current(Now);

    private async Task<NodeSamples> SamplesOfAsync(string nodeId) => (await Samples.GetAsync()).Of(nodeId);

    private bool TaskExists(string taskId) => store.Current.Find<SwarmTask>(taskId) is not null;
}
