using SwarmOrleans.Contracts;

namespace SwarmOrleans.Proxy;

/// <summary>Round robin over the backends of one service, with a fixed share for its canaries. Thread-safe.</summary>
internal sealed class LoadBalancer
{
    private volatile Groups _groups = new([], [], 0, []);
    private long _requests;
    private long _stableTurn;
    private long _canaryTurn;

    public void Set(IReadOnlyCollection<Backend> backends, uint canaryPercent)
    {
        var byKind = backends.ToLookup(b => canaryPercent > 0 && b.Spec.CanaryId != 0);
        _groups = new Groups([.. byKind[false]], [.. byKind[true]], canaryPercent, backends.ToDictionary(b => b.Token));
    }

    /// <summary>The backend that a sticky cookie names, unless it has left or is failing.</summary>
    public Backend? Find(string? token) => token is not null && _groups.ByToken.GetValueOrDefault(token) is { IsFailing: false } backend ? backend : null;

    /// <summary>Null if every backend has been tried.</summary>
    public Backend? Pick(List<Backend>? tried, ServiceRoute? route = null)
    {
        var groups = _groups;

        // A failing canary keeps its share, so that its errors are counted.
        var isCanary = tried is null && groups.Canaries.Length > 0 && Interlocked.Increment(ref _requests) * groups.CanaryPercent % 100 < groups.CanaryPercent;
        return (isCanary ? null : Next(groups.Stable, ref _stableTurn, tried, route))
            ?? Next(groups.Canaries, ref _canaryTurn, tried, route);
    }

    /// <summary>The cookie's backend at first, or else the next one. The caller releases it.</summary>
    public Backend? Acquire(ServiceRoute route, string? cookie, List<Backend>? tried)
    {
        while (true)
        {
            var sticky = tried is null ? Find(cookie) : null;
            var backend = sticky?.Serves(route) == true ? sticky : Pick(tried, route);
            if (backend is null || backend.TryAcquire())
            {
                return backend;
            }
        }
    }

    private static Backend? Next(Backend[] backends, ref long turn, List<Backend>? tried, ServiceRoute? route)
    {
        var first = Interlocked.Increment(ref turn);
        Backend? failing = null;
        for (var i = 0; i < backends.Length; i++)
        {
            var backend = backends[(first + i) % backends.Length];
            if (tried?.Contains(backend) == true || (route is not null && !backend.Serves(route)))
            {
                continue;
            }

            if (!backend.IsFailing)
            {
                return backend;
            }

            failing ??= backend;
        }

        return failing;
    }

    private sealed record Groups(Backend[] Stable, Backend[] Canaries, uint CanaryPercent, Dictionary<string, Backend> ByToken);
}
