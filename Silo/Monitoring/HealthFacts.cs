using Google.Protobuf;
using Orleans;
using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Lifecycle;
using SwarmOrleans.Control.Monitoring;
using SwarmOrleans.Control.Objects;
using SwarmOrleans.GrainInterfaces;
using SwarmOrleans.Silo.Grains;
using SwarmOrleans.Store;

namespace SwarmOrleans.Silo.Monitoring;

/// <summary>The live facts that managers share outside the Raft log. Any of them may be missing.</summary>
internal interface IHealthFacts
{
    Task PublishAsync(CheckReport report);

    Task<IReadOnlyList<CheckReport>> ReportsOfAsync(string nodeId);

    /// <summary>Null if they are unknown.</summary>
    Task<OomKill[]?> OomKillsOfAsync(string serviceId);
}

/// <summary>Keeps them in the grains of nodes and services.</summary>
internal sealed class HealthFacts(Func<IGrainFactory?> grains, TimeProvider time) : IHealthFacts
{
    public Task PublishAsync(CheckReport report) => TryAsync(async factory =>
    {
        var grain = factory.GetGrain<INodeHealthGrain>(CheckReports.NodeIdOf(report));
        await grain.SetReportAsync(report.Manager is not null, report.ToByteArray());
        return true;
    });

    public async Task<IReadOnlyList<CheckReport>> ReportsOfAsync(string nodeId)
    {
        var reports = await TryAsync(factory => factory.GetGrain<INodeHealthGrain>(nodeId).GetReportsAsync());
        return Array.ConvertAll(reports ?? [], bytes => CheckReport.Parser.ParseFrom(bytes));
    }

    public async Task<OomKill[]?> OomKillsOfAsync(string serviceId)
    {
        var kills = await TryAsync(factory => factory.GetGrain<IServiceHealthGrain>(serviceId).GetOomKillsAsync());
        return kills?.Select(k => new OomKill(DateTimeOffset.FromUnixTimeSeconds(k.Second), k.MemoryLimit)).ToArray();
    }

    private Task<T?> TryAsync<T>(Func<IGrainFactory, Task<T>> call) => grains.TryAsync(call, time);
}
