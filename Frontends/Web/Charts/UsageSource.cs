using System.Collections.Concurrent;
using SwarmOrleans.Contracts;
using SwarmOrleans.GrainInterfaces;
using SwarmOrleans.Web.Swarm;

namespace SwarmOrleans.Web.Charts;

/// <summary>Reads the current usage of services for tables. All pages share the readings of one period.</summary>
internal sealed class UsageSource(Func<IClusterClient?> client, TimeProvider time)
{
    private const int MaxServices = 500;

    private volatile Readings _readings = new(time.GetTimestamp(), new());

    public async Task<ServiceUsages> ReadAsync(IEnumerable<ServiceSummary> services)
    {
        var readings = _readings;
        if (time.GetElapsedTime(readings.Since) >= UsageSampling.Period)
        {
            readings = new Readings(time.GetTimestamp(), new());
            _readings = readings;
        }

        var ids = services.Where(s => s.LiveTasks.Count > 0).Take(MaxServices).Select(s => s.Service.Id).ToList();
        var usages = await Task.WhenAll(ids.Select(id => readings.Calls.GetOrAdd(id, AskAsync)));
        return new ServiceUsages(ids.Zip(usages).ToDictionary());
    }

    private Task<CurrentUsage?> AskAsync(string id) =>
        client.TryAsync(grains => grains.GetGrain<IServiceUsageGrain>(id).GetCurrentAsync(), time);

    private sealed record Readings(long Since, ConcurrentDictionary<string, Task<CurrentUsage?>> Calls);
}
