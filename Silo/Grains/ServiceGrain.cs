using Orleans;
using Orleans.Placement;
using SwarmOrleans.Contracts;
using SwarmOrleans.GrainInterfaces;
using SwarmOrleans.Silo.Reconciling;
using SwarmOrleans.Silo.Stats;
using SwarmOrleans.Store;

namespace SwarmOrleans.Silo.Grains;

[PreferLocalPlacement]
internal sealed class ServiceGrain(ServiceRunner runner, ISwarmStore store) : SamplingGrain<ServiceSamples>, IServiceGrain, IServiceUsageGrain
{
    public Task<ReconcileResult> ReconcileAsync() => runner.ReconcileAsync(this.GetPrimaryKeyString(), CancellationToken.None);

    public Task AddAsync(TaskSample[] tasks, RequestSample[] requests) => Samples.UpdateAsync(samples =>
    {
        samples.Add(tasks, Now, IsRunning);
        samples.Add(requests, Now, store.Current.Find<Service>(this.GetPrimaryKeyString())?.Canary?.SpecVersion);
    });

    public async Task<UsageHistory> GetUsageAsync() => (await Samples.GetAsync()).History();

    public async Task<CurrentUsage> GetCurrentAsync() => (await Samples.GetAsync()).Current(Now, IsRunning);

    public async Task<RequestPoint[]> GetRequestsAsync(string route) => (await Samples.GetAsync()).RequestsOf(route, Now);

    public async Task<CanaryRequests> GetCanaryRequestsAsync(ulong specVersion) => (await Samples.GetAsync()).Canary(specVersion);

    private bool IsRunning(string taskId) =>
        store.Current.Find<SwarmTask>(taskId) is { Status.State: TaskState.Running, Lost: false };
}
