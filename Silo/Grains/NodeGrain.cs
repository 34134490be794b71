using Orleans;
using Orleans.Placement;
using SwarmOrleans.GrainInterfaces;
using SwarmOrleans.Silo.Reconciling;
using SwarmOrleans.Silo.Stats;

namespace SwarmOrleans.Silo.Grains;

[PreferLocalPlacement]
internal sealed class NodeGrain(NodeRunner runner) : Grain, INodeGrain, INodeUsageGrain, INodeHealthGrain
{
    private readonly Dictionary<bool, byte[]> _reports = [];

    private string NodeId => this.GetPrimaryKeyString();

    private INodeUsageShardGrain Shard => GrainFactory.GetGrain<INodeUsageShardGrain>(NodeUsageShard.KeyOf(NodeId));

    public Task<ReconcileResult> ReconcileAsync() => runner.ReconcileAsync(this.GetPrimaryKeyString(), CancellationToken.None);

    public Task<UsageHistory> GetUsageAsync() => Shard.GetUsageAsync(NodeId);

    public Task<UsageHistory> GetTaskUsageAsync(string taskId) => Shard.GetTaskUsageAsync(NodeId, taskId);

    public Task<CurrentUsage> GetCurrentAsync() => Shard.GetCurrentAsync(NodeId);

    public Task SetReportAsync(bool isOfManager, byte[] report)
    {
        _reports[isOfManager] = report;
        return Task.CompletedTask;
    }

    public Task<byte[][]> GetReportsAsync() => Task.FromResult(_reports.Values.ToArray());
}
