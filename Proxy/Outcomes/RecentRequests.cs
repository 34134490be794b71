using SwarmOrleans.Contracts;
using Outcome = SwarmOrleans.Contracts.RequestGroup.Types.Outcome;

namespace SwarmOrleans.Proxy;

/// <summary>
/// The latest requests of one service, by path and version, in at most 1 MiB. Proxies keep them, so that they outlast
/// any manager. Thread-safe.
/// </summary>
internal sealed class RecentRequests(TimeProvider time)
{
    public const int MaxPaths = 200;

    // For paths that have never worked. A scanner displaces no more than these, and a failing version has room.
    private const int ReservedPaths = 40;
    private const int MaxGroupsInFlight = 1000;

    private static readonly TimeSpan ResponsiveFor = TimeSpan.FromMinutes(2);

    private readonly long _start = time.GetTimestamp();
    private readonly Lock _lock = new();
    private readonly Dictionary<ulong, PathHistory> _paths = [];
    private readonly HashSet<TrackedRequest> _inFlight = [];

    public TimeSpan Now => time.GetElapsedTime(_start);

    public TrackedRequest Begin(RequestKey key, Backend backend)
    {
        var request = new TrackedRequest(this, key, backend);
        lock (_lock)
        {
            _inFlight.Add(request);
        }

        return request;
    }

    /// <param name="request">The request.</param>
    /// <param name="outcome">Its outcome.</param>
    /// <param name="replaced">What was recorded for it before.</param>
    public void Record(TrackedRequest request, Outcome outcome, Outcome? replaced)
    {
        lock (_lock)
        {
            _inFlight.Remove(request);
            PathOf(request.Key).Add(request, outcome, replaced, Now);
        }
    }

    public void Forget(TrackedRequest request)
    {
        lock (_lock)
        {
            _inFlight.Remove(request);
        }
    }

    /// <summary>Counts the proxy's own 404, if the service used to answer the path.</summary>
    public void RecordUnrouted(RequestKey key)
    {
        lock (_lock)
        {
            _paths.GetValueOrDefault(key.Path)?.AddUnrouted(key, Now);
        }
    }

    /// <summary>Whether a report would have an error of these versions. It costs far less.</summary>
    public bool HasErrors(HashSet<ulong> versions)
    {
        lock (_lock)
        {
            return _paths.Values.Any(path => path.HasErrors(versions))
                || _inFlight.Any(Hangs);
        }

        bool Hangs(TrackedRequest request) =>
            versions.Contains(request.Backend.Spec.SpecVersion) && request.InFlight == Outcome.Unanswered;
    }

    /// <summary>Whether requests for its path usually wait, while its version answers others.</summary>
    public bool IsLongPoll(TrackedRequest request)
    {
        lock (_lock)
        {
            var since = Now - ResponsiveFor;
            return _paths.GetValueOrDefault(request.Key.Path) is { UsuallyWaits: true }
                && _paths.Values.Any(path => path.HasAnswered(request.Backend.Spec.SpecVersion, since));
        }
    }

    public List<RequestGroup> Report()
    {
        List<RequestGroup> groups;
        List<TrackedRequest> inFlight;
        lock (_lock)
        {
            var now = Now;
            groups = [.. _paths.SelectMany(path => path.Value.Report(path.Key, now))];
            inFlight = [.. _inFlight];
        }

        var waiting = inFlight.GroupBy(r => (r.Key.Path, r.Backend.Spec.SpecVersion, r.InFlight));
        foreach (var alike in waiting.OrderByDescending(group => group.Count()).Take(MaxGroupsInFlight))
        {
            var url = alike.First().Key.Url;
            groups.Add(new RequestGroup
            {
                Path = alike.Key.Path,
                Siblings = alike.First().Key.Siblings,
                Url = alike.All(request => request.Key.Url == url) ? url : 0,
                Kind = alike.Max(request => request.Key.Kind),
                SpecVersion = alike.Key.SpecVersion,
                Outcome = alike.Key.InFlight,
                Count = (uint)alike.Count(),
                WaitMilliseconds = (long)alike.Max(request => request.Elapsed).TotalMilliseconds,
                AgeMilliseconds = (long)alike.Min(request => request.Elapsed).TotalMilliseconds,
            });
        }

        return groups;
    }

    private PathHistory PathOf(RequestKey key)
    {
        if (_paths.TryGetValue(key.Path, out var known))
        {
            return known;
        }

        if (_paths.Count == MaxPaths)
        {
            var evictsWorking = _paths.Values.Count(path => !path.Works) < ReservedPaths;
            _paths.Remove(_paths.Where(path => path.Value.Works == evictsWorking).MinBy(path => path.Value.Rank).Key);
        }

        return _paths[key.Path] = new PathHistory(key);
    }
}
