using Google.Protobuf;
using Microsoft.Extensions.DependencyInjection;
using Orleans;
using Orleans.Placement;
using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Lifecycle;
using SwarmOrleans.GrainInterfaces;
using SwarmOrleans.Silo.Stats;
using SwarmOrleans.Store;

namespace SwarmOrleans.Silo.Grains;

[PreferLocalPlacement]
internal sealed class TaskGrain(
    TaskRouter router,
    ISwarmStore store,
    [FromKeyedServices(SampleServices.Key)] TimeProvider time,
    ITaskInspector? inspector = null) : Grain, ITaskGrain, ITaskUsageGrain, ILiveTaskGrain
{
    private static readonly TimeSpan MaxAge = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan MaxSampleAge = 3 * UsageSampling.Period;

    // All callers share it while it is under way, and for a second afterwards. That goes for a failure too.
    private Task<LiveTask>? _observation;
    private Task? _expiry;

    private SwarmTask? Stored => store.Current.Find<SwarmTask>(this.GetPrimaryKeyString());

    public async Task<byte[]?> GetLiveAsync()
    {
        if (Stored is not { } task || inspector is null)
        {
            return null;
        }

        // Calls can be queued ahead of the continuation of a timer that has fired.
        ForgetIfExpired();
        var observed = await (_observation ??= ObserveAsync(task, inspector));
        return LiveViews.Join(store.Current, Stored ?? task, observed).ToByteArray();
    }

    public Task<string?> RouteAsync() => Task.FromResult(router.ManagerOf(this.GetPrimaryKeyString()));

    public Task<UsageHistory> GetUsageAsync() => store.Current.Find<SwarmTask>(this.GetPrimaryKeyString()) is { NodeId.Length: > 0 } task
        ? GrainFactory.GetGrain<INodeUsageGrain>(task.NodeId).GetTaskUsageAsync(task.Id)
        : Task.FromResult(new UsageHistory([], 0));

    private async Task<LiveTask> ObserveAsync(SwarmTask task, ITaskInspector agent)
    {
        try
        {
            var usage = LatestUsageAsync();
            var inspection = await agent.InspectAsync(task);
            return new LiveTask { Inspection = inspection, Usage = inspection.IsRunning ? await usage : null };
        }
        catch (NodeStreamException e)
        {
            return new LiveTask { Error = e.Message };
        }
        finally
        {
            ExpireAsync().Ignore();
        }
    }

    // So an idle activation holds no process list.
    private async Task ExpireAsync()
    {
        _expiry = Task.Delay(MaxAge, time);
        await _expiry;
        ForgetIfExpired();
    }

    private void ForgetIfExpired()
    {
        if (_expiry is { IsCompleted: true })
        {
            _observation = null;
            _expiry = null;
        }
    }

    private async Task<ResourceUsage?> LatestUsageAsync()
    {
        var history = await UsageCalls.TryAsync(() => GrainFactory, _ => GetUsageAsync(), time);
        var oldest = (time.GetUtcNow() - MaxSampleAge).ToUnixTimeSeconds();
        return history?.Points is [.., var last] && last.Second >= oldest
            ? new ResourceUsage { NanoCpus = last.NanoCpus, MemoryBytes = last.MemoryBytes }
            : null;
    }
}
