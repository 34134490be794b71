using System.Diagnostics.Metrics;
using System.Globalization;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.Agent.Ingress;

/// <summary>Exports the request counts of this node's proxy.</summary>
internal sealed class RouteMetrics : IDisposable
{
    private static readonly string[] Bounds =
        [.. Enumerable.Range(0, LatencyBuckets.Count - 1).Select(i => ((1 << i) / 1000.0).ToString(CultureInfo.InvariantCulture)), "+Inf"];

    private readonly Meter _meter = new("SwarmOrleans.Ingress");
    private readonly Counter<long> _requests;
    private readonly Counter<long> _errors;
    private readonly Counter<long> _latency;
    private readonly ProxyConfig _config;

    public RouteMetrics(ProxyConfig config, Func<bool> isUp)
    {
        _config = config;
        _meter.CreateObservableGauge("swarm.ingress.up", () => isUp() ? 1 : 0, "{proxy}", "1 while this node's ingress proxy serves");
        _requests = _meter.CreateCounter<long>("swarm.route.requests", "{request}", "Requests for a route's tasks");
        _errors = _meter.CreateCounter<long>("swarm.route.errors", "{request}", "Those with a 5xx response");

        // The proxy has filled the buckets already, and a Histogram takes single values only.
        _latency = _meter.CreateCounter<long>("swarm.route.latency", "{request}", "Those whose response began within le seconds");
    }

    public void Add(IEnumerable<RequestCounts> requests)
    {
        foreach (var counts in _requests.Enabled ? requests : [])
        {
            KeyValuePair<string, object?> route = new("Route", counts.Route), service = new("Service", _config.Find(counts.ServiceId)?.Service?.Name ?? counts.ServiceId);
            _requests.Add((long)counts.Requests, route, service);
            _errors.Add((long)counts.Errors, route, service);
            var total = 0L;
            foreach (var (count, bound) in counts.LatencyBuckets.Zip(Bounds))
            {
                _latency.Add(total += (long)count, route, service, new("le", bound));
            }
        }
    }

    public void Dispose() => _meter.Dispose();
}
