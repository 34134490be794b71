using System.Diagnostics.Metrics;
using System.Text.RegularExpressions;
using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Routes;
using SwarmOrleans.Store;

namespace SwarmOrleans.Silo.Tracing;

/// <summary>Gauges over a manager's replica, read at collection time.</summary>
public sealed partial class ManagerGauges : IDisposable
{
    private readonly Meter _meter = new(ManagerInstruments.Name);
    private readonly LiveMeter _live = new(ManagerInstruments.Name);

    /// <param name="store">The manager's replica.</param>
    public ManagerGauges(ISwarmStore store)
    {
        _meter.CreateObservableGauge("swarm.store.objects", () => Objects(store.Current), "{object}", "Objects in this manager's replica, by kind");
        _meter.CreateObservableGauge("swarm.store.size", () => store.Current.Size, "By", "Size of the swarm's data, as counted against the data limit");
        _meter.CreateObservableGauge("swarm.store.limit", () => Limit(store.Current), "By", "The data limit, if one is set");
        _meter.CreateObservableGauge("swarm.scheduler.queue", () => Queue(store), "{task}", "Tasks waiting to be scheduled; leader only");
        _live.AddGauge(
            "swarm.tasks.waiting", () => Waiting(store), "{task}", "Unschedulable tasks, by reason; leader only");
        _live.AddGauge(
            "swarm.route.certificate.expiry", () => Expiries(store), "s", "Unix time at which a host's certificate expires, 0 if it has none; leader only");
        _meter.CreateObservableGauge(
            "swarm.sessions", () => store.Current.Sessions.OfManager(store.ManagerId).Count, "{session}", "Agent sessions on this manager");
    }

    /// <inheritdoc />
    public void Dispose()
    {
        _meter.Dispose();
        _live.Dispose();
    }

    private static Measurement<int>[] Objects(StoreView view) =>
    [
        Of(ObjectKind.Node, view.Count<Node>()),
        Of(ObjectKind.Service, view.Count<Service>()),
        Of(ObjectKind.Task, view.Count<SwarmTask>()),
        Of(ObjectKind.Network, view.Count<Network>()),
        Of(ObjectKind.Secret, view.Count<Secret>()),
        Of(ObjectKind.Config, view.Count<Config>()),
        Of(ObjectKind.Volume, view.Count<Volume>()),
    ];

    private static Measurement<long>[] Limit(StoreView view) => view.Cluster?.Spec?.DataLimitBytes is > 0 and var limit ? [new Measurement<long>(limit)] : [];

    private static IEnumerable<Measurement<long>> Expiries(ISwarmStore store) => (store.Leadership.IsLeader ? RouteQueries.TlsHosts(store.Current) : [])
        .Select(host => new Measurement<long>(RouteQueries.CertificateOf(store.Current, host).NotAfter?.Seconds ?? 0, new KeyValuePair<string, object?>("Host", host)));

    private static Measurement<int>[] Queue(ISwarmStore store) =>
        store.Leadership.IsLeader ? [new Measurement<int>(store.Current.Tasks.Unsettled.Count)] : [];

    private static IEnumerable<Measurement<int>> Waiting(ISwarmStore store) => store.Leadership.IsLeader
        ? store.Current.Tasks.Unsettled.SelectMany(t => ReasonsOf(t.Status?.Err ?? "")).CountBy(reason => reason)
            .Select(r => new Measurement<int>(r.Value, new KeyValuePair<string, object?>("Reason", r.Key)))
        : [];

    // "no suitable node (insufficient resources on 3 nodes; 2 nodes not available for new tasks)", without the numbers.
    private static IEnumerable<string> ReasonsOf(string error) => Reasons().Match(error) is { Success: true } match
        ? match.Groups[1].Value.Split("; ").Select(reason => Numbers().Replace(reason, "")).Distinct()
        : error.Length > 0 ? ["other"] : [];

    [GeneratedRegex(@"^no suitable node \((.*?)\)")]
    private static partial Regex Reasons();

    [GeneratedRegex("^[0-9]+ nodes? | on [0-9]+ nodes?$")]
    private static partial Regex Numbers();

    private static Measurement<int> Of(ObjectKind kind, int count) => new(count, new KeyValuePair<string, object?>("Kind", kind.ToString()));
}
