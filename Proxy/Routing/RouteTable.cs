using System.Collections.Concurrent;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.Proxy;

/// <summary>The routes by host. One caller at a time changes it, at a cost that depends only on the services that change; reads take no lock.</summary>
internal sealed class RouteTable(TimeProvider time)
{
    private readonly ConcurrentDictionary<string, Route[]> _hosts = new(StringComparer.OrdinalIgnoreCase);
    private readonly ConcurrentQueue<RequestCounter> _unreported = new();
    private readonly FormerRoutes _former = new();
    private readonly Dictionary<string, Entry> _services = [];
    private readonly Dictionary<string, Backend> _backends = [];
    private readonly List<Backend> _draining = [];
    private HashSet<string> _avoided = [];
    private HashSet<string> _suspected = [];

    /// <summary>The host's routes, or else those of its wildcard, longest path first.</summary>
    public Route[] Of(string host) =>
        _hosts.GetValueOrDefault(host) ?? _hosts.GetValueOrDefault(RouteSyntax.WildcardOf(host)) ?? [];

    /// <summary>The route with the longest prefix of the target.</summary>
    public static Route? Match(Route[] routes, string target)
    {
        foreach (var route in routes)
        {
            if (RequestTarget.HasPrefix(target, route.Spec.Path))
            {
                return route;
            }
        }

        return null;
    }

    /// <summary>Each service's backends and each host's routes change in one step.</summary>
    /// <param name="items">The items that have changed.</param>
    /// <param name="avoided">Null if those have not changed.</param>
    public void Apply(IEnumerable<ProxyItem> items, AvoidedTasks? avoided = null)
    {
        var (changed, closed, hosts) = (new HashSet<string>(), new List<Backend>(), new Dictionary<string, List<Route>>());
        foreach (var item in items)
        {
            if (_backends.Remove(item.Id, out var old))
            {
                Change(old.Spec.ServiceId).Backends.Remove(old);
                closed.Add(old);
                old.IsExcused = item.Backend is not { IsOpen: true };
            }

            if (item.Backend is { IsOpen: true } backend)
            {
                Change(backend.ServiceId).Backends.Add(_backends[item.Id] = new Backend(item.Id, backend, time));
            }
            else if (item.Service is not null || _services.ContainsKey(item.Id))
            {
                SetRoutes(item, Change(item.Id), hosts);
            }
        }

        if (avoided is not null)
        {
            changed.UnionWith(SetAvoided(avoided));
        }

        Publish(changed, hosts);
        closed.ForEach(b => b.Release());
        _draining.AddRange(closed.Where(b => !b.IsClosed));
        ExpireReplaced();

        Entry Change(string serviceId)
        {
            changed.Add(serviceId);
            return _services.GetValueOrDefault(serviceId) ?? (_services[serviceId] = new Entry(time));
        }
    }

    /// <summary>The tasks that were dropped, and that have requests in flight.</summary>
    public IEnumerable<string> DrainingTasks()
    {
        _draining.RemoveAll(backend => backend.IsClosed);
        return [.. _draining.Select(backend => backend.TaskId).Distinct()];
    }

    /// <summary>The requests since the last call.</summary>
    public IEnumerable<RequestCounts> TakeCounts()
    {
        for (var left = _unreported.Count; left > 0 && _unreported.TryDequeue(out var counter); left--)
        {
            yield return counter.Take();
        }
    }

    /// <summary>Counts a request without a route for the service that has had one.</summary>
    public void CountUnrouted(string method, string host, string target) => _former.Count(method, host, target);

    /// <summary>What the versions of a service have lately made of their requests.</summary>
    public List<RequestGroup> RecentRequestsOf(string serviceId) =>
        _services.GetValueOrDefault(serviceId)?.Recent.Report() ?? [];

    // A task's connections belong to the backend that it was before it became a standby.
    private void ExpireReplaced()
    {
        foreach (var former in _draining)
        {
            if (_backends.GetValueOrDefault(former.TaskId)?.Spec is not { } current)
            {
                continue;
            }

            if (current.GracePeriod is not null || current.Role != ProxyBackend.Types.Role.Standby)
            {
                former.ExpireAfter(current.GracePeriod?.ToTimeSpan());
            }
        }
    }

    private void SetRoutes(ProxyItem item, Entry entry, Dictionary<string, List<Route>> hosts)
    {
        foreach (var route in entry.Service?.Routes ?? [])
        {
            Draft(route.Host).RemoveAll(r => r.ServiceId == item.Id);
        }

        var before = entry.Service?.Routes ?? [];
        entry.Service = item.Service is null ? null : new RoutedService(item.Service, entry.Service);
        _former.Note(entry.Recent, before, entry.Service?.Routes);
        foreach (var route in entry.Service?.Routes ?? [])
        {
            Draft(route.Host).Add(new Route(route, item.Id, entry.Balancer, _unreported)
            {
                Service = entry.Service!,
                Recent = entry.Recent,
                Diversion = entry.Diversion,
            });
        }

        List<Route> Draft(string host) =>
            hosts.GetValueOrDefault(host) ?? (hosts[host] = [.. _hosts.GetValueOrDefault(host) ?? []]);
    }

    // Returns the services that it may change.
    private List<string> SetAvoided(AvoidedTasks avoided)
    {
        var before = _avoided;
        _suspected = [.. avoided.SuspectedIds];
        _avoided = [.. avoided.SuspectedIds, .. avoided.WithdrawnIds];
        var backends = before.Union(_avoided).Select(_backends.GetValueOrDefault).OfType<Backend>();
        return [.. backends.Select(backend => backend.Spec.ServiceId)];
    }

    private void Balance(Entry entry)
    {
        var alive = entry.Backends.Where(backend => !_suspected.Contains(backend.TaskId)).ToList();
        var preferred = alive.FindAll(backend => !_avoided.Contains(backend.TaskId));
        IReadOnlyCollection<Backend>[] ranks = [preferred, alive, entry.Backends];
        entry.Balancer.Set(Array.Find(ranks, rank => rank.Count > 0) ?? [], entry.Service?.Spec.CanaryPercent ?? 0);

        // Only now does a retry find another backend.
        foreach (var backend in entry.Backends)
        {
            backend.IsExcused = _suspected.Contains(backend.TaskId);
            backend.SetAbandoned(alive.Count > 0 && _suspected.Contains(backend.TaskId));
        }
    }

    private void Publish(HashSet<string> services, Dictionary<string, List<Route>> hosts)
    {
        foreach (var id in services)
        {
            var entry = _services[id];
            Balance(entry);
            if (entry is { Service: null, Backends.Count: 0 })
            {
                _services.Remove(id);
            }
        }

        foreach (var (host, routes) in hosts)
        {
            if (routes.Count == 0)
            {
                _hosts.TryRemove(host, out _);
            }
            else
            {
                // The console wins over a route that was stored in the same moment as its host.
                var ordered = routes.OrderBy(r => (r.ServiceId != ConsoleSpec.ItemId, -r.Spec.Path.Length));
                _hosts[host] = [.. ordered.ThenBy(route => route.IsRetained)];
            }
        }
    }

    private sealed class Entry(TimeProvider time)
    {
        public RecentRequests Recent { get; } = new(time);

        public Diversion Diversion => field ??= new Diversion(Recent);

        public RoutedService? Service { get; set; }

        public HashSet<Backend> Backends { get; } = [];

        public LoadBalancer Balancer { get; } = new();
    }
}
