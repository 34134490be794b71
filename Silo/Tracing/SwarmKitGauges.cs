using System.Diagnostics.Metrics;
using SwarmOrleans.Contracts;
using SwarmOrleans.Store;

namespace SwarmOrleans.Silo.Tracing;

/// <summary>A manager's replica under the names that SwarmKit gives it, for dashboards that are made for Docker Swarm.</summary>
public sealed class SwarmKitGauges : IDisposable
{
    /// <summary>Name of the meters whose instruments have SwarmKit's and dockerd's names.</summary>
    public const string MeterName = "SwarmKit";

    private readonly Meter _meter = new(MeterName);

    /// <param name="store">The manager's replica.</param>
    public SwarmKitGauges(ISwarmStore store)
    {
        _meter.CreateObservableGauge(
            "swarm_manager_nodes", () => ByState(store.Current.All<Node>(), n => n.Status?.State ?? default), description: "The number of nodes");
        _meter.CreateObservableGauge(
            "swarm_manager_tasks_total", () => ByState(store.Current.All<SwarmTask>(), t => t.Status?.State ?? default), description: "The number of tasks");
        _meter.CreateObservableGauge("swarm_manager_services_total", () => store.Current.Count<Service>(), description: "The number of services");
        _meter.CreateObservableGauge("swarm_manager_networks_total", () => store.Current.Count<Network>(), description: "The number of networks");
        _meter.CreateObservableGauge("swarm_manager_secrets_total", () => store.Current.Count<Secret>(), description: "The number of secrets");
        _meter.CreateObservableGauge("swarm_manager_configs_total", () => store.Current.Count<Config>(), description: "The number of configs");
        _meter.CreateObservableGauge("swarm_manager_leader", () => store.Leadership.IsLeader ? 1 : 0, description: "1 on the Raft leader");
    }

    /// <inheritdoc />
    public void Dispose() => _meter.Dispose();

    // States without objects are told as well: a graph of failures begins at zero.
    private static IEnumerable<Measurement<int>> ByState<T, TState>(IEnumerable<T> items, Func<T, TState> stateOf)
        where TState : struct, Enum
    {
        var counts = items.CountBy(stateOf).ToDictionary();
        return Enum.GetValues<TState>().Select(state => new Measurement<int>(
            counts.GetValueOrDefault(state), new KeyValuePair<string, object?>("state", state.ToString().ToLowerInvariant())));
    }
}
