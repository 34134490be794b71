using SwarmOrleans.Contracts;
using Role = SwarmOrleans.Contracts.ProxyBackend.Types.Role;

namespace SwarmOrleans.Proxy;

/// <summary>Round robin over the backends of one service, with a fixed share for its canaries. Thread-safe.</summary>
internal sealed class LoadBalancer
{
    private volatile BackendGroups _groups = new([], 0);
    private long _requests;
    private long _stableTurn;
    private long _canaryTurn;
    private long _otherTurn;

    public BackendGroups Groups => _groups;

    public void Set(IReadOnlyCollection<Backend> backends, uint canaryPercent) =>
        _groups = new BackendGroups(backends, canaryPercent);

    /// <summary>The backend that a sticky cookie names, unless it has left or is failing.</summary>
    public Backend? Find(string? token) => token is not null && _groups.ByToken.GetValueOrDefault(token) is { IsFailing: false } backend ? backend : null;

    /// <summary>Null if every backend has been tried.</summary>
    public Backend? Pick(List<Backend>? tried, ServiceRoute? route = null, Destination destination = Destination.Any)
    {
        var groups = _groups;
        var asked = destination == Destination.New ? groups.New : groups.Earlier;
        if (destination != Destination.Any && Next(asked, ref _otherTurn, tried, route) is { } chosen)
        {
            return chosen;
        }

        // A failing canary keeps its share, so that its errors are counted.
        var isCanary = tried is null && groups.Canaries.Length > 0 && Interlocked.Increment(ref _requests) * groups.CanaryPercent % 100 < groups.CanaryPercent;
        return (isCanary ? null : Next(groups.Stable, ref _stableTurn, tried, route))
            ?? Next(groups.Canaries, ref _canaryTurn, tried, route)
            ?? Next(groups.Earlier, ref _otherTurn, tried, route)
            ?? Next(groups.Untested, ref _otherTurn, tried, route)
            ?? Next(groups.Failed, ref _otherTurn, tried, route);
    }

    /// <summary>The cookie's backend at first, or else the next one. The caller releases it.</summary>
    public Backend? Acquire(
        ServiceRoute route, string? cookie, List<Backend>? tried, Destination destination = Destination.Any)
    {
        while (true)
        {
            var sticky = tried is null ? Find(cookie) : null;
            var stays = sticky is not null && sticky.Serves(route) && Fits(sticky, destination);
            var backend = stays ? sticky : Pick(tried, route, destination);
            if (backend is null || backend.TryAcquire())
            {
                return backend;
            }
        }
    }

    /// <summary>A backend of the other version, while two run; else null. The caller acquires it.</summary>
    public Backend? PickOtherVersion(Backend backend, ServiceRoute route) =>
        Next(backend.Spec.IsOutdated ? _groups.Current : _groups.Outdated, ref _otherTurn, tried: null, route);

    private static bool Fits(Backend backend, Destination destination) => destination switch
    {
        Destination.Earlier => backend.Spec.Role is Role.Earlier or Role.Standby,
        Destination.New => backend.Spec.Role == Role.Ordinary,
        _ => backend.Spec.Role is Role.Ordinary or Role.Earlier,
    };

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
}
