using Orleans;
using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Problems;
using SwarmOrleans.Control.Releases;
using SwarmOrleans.Control.Routes;
using SwarmOrleans.GrainInterfaces;
using SwarmOrleans.Orchestration.Releases;
using SwarmOrleans.Silo.Stats;
using SwarmOrleans.Store;

namespace SwarmOrleans.Silo.Monitoring;

/// <summary>Reads the request counts of routes from their services' grains, up to a hundred in each round.</summary>
internal sealed class RequestsProbe(ISwarmStore store, Func<IGrainFactory?> grains, TimeProvider time) : IProblemProbe
{
    private readonly Rotation _rotation = new(100);
    private readonly Dictionary<string, RequestInterval[]> _failing = [];

    public TimeSpan Interval => TimeSpan.FromSeconds(15);

    public async Task<IReadOnlyList<Symptom>> ProbeAsync(CancellationToken cancellationToken)
    {
        var view = store.Current;
        var routes = new List<(Service Service, ServiceRoute Route)>();
        foreach (var service in view.Services.HoldingKey(StoreKeys.UseOfRoutes))
        {
            routes.AddRange(ProxyItems.RoutesOf(service).Where(r => r.IsForwarded).Select(route => (service, route)));
        }

        var failed = _failing.Keys.ToHashSet();
        var asked = _rotation.Next([.. Enumerable.Range(0, routes.Count)], i => failed.Contains(routes[i].Route.Name));
        var answers = await Task.WhenAll(asked.Select(i => ReadAsync(routes[i].Service, routes[i].Route)));
        var known = new Dictionary<string, RequestInterval[]>(_failing);
        foreach (var (i, points) in asked.Zip(answers))
        {
            // A grain that is unreachable, or has lost its samples with a manager, does not end a problem.
            if (points is { Length: > 0 })
            {
                known[routes[i].Route.Name] = Array.ConvertAll(points, IntervalOf);
            }
        }

        _failing.Clear();
        var symptoms = new List<Symptom>();
        var now = time.GetUtcNow();
        foreach (var (service, route) in routes)
        {
            var wasFailing = failed.Contains(route.Name);
            if (known.TryGetValue(route.Name, out var intervals)
                && RouteProblems.OfRequests(view, service, route, intervals, now, wasFailing) is { } symptom)
            {
                _failing[route.Name] = intervals;
                symptoms.Add(ReleaseProblems.WithRollback(symptom, view, service, now));
            }
        }

        return symptoms;
    }

    private static RequestInterval IntervalOf(RequestPoint point) => new(
        DateTimeOffset.FromUnixTimeSeconds(point.Second),
        (long)Math.Round(point.Requests * RequestSeries.Interval),
        (long)Math.Round(point.Errors * RequestSeries.Interval));

    private Task<RequestPoint[]?> ReadAsync(Service service, ServiceRoute route) => grains.TryAsync(
        factory => factory.GetGrain<IServiceUsageGrain>(service.Id).GetRequestsAsync(route.Name), time);
}
