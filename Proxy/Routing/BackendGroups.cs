using Role = SwarmOrleans.Contracts.ProxyBackend.Types.Role;

namespace SwarmOrleans.Proxy;

/// <summary>The backends of one service, by what they are used for. Immutable.</summary>
internal sealed class BackendGroups
{
    public BackendGroups(IReadOnlyCollection<Backend> backends, uint canaryPercent)
    {
        var byRole = backends.ToLookup(backend => backend.Spec.Role);
        var trusted = backends.Where(backend => backend.Spec.Role is not (Role.Untested or Role.Failed)).ToList();
        var serving = trusted.Where(backend => backend.Spec.Role != Role.Standby)
            .ToLookup(backend => canaryPercent > 0 && backend.Spec.CanaryId != 0);
        var usable = trusted.ToLookup(backend => backend.Spec.IsOutdated);
        Stable = [.. serving[false]];
        Canaries = [.. serving[true]];
        CanaryPercent = canaryPercent;
        New = [.. byRole[Role.Ordinary]];
        Earlier = [.. byRole[Role.Earlier], .. byRole[Role.Standby]];
        Untested = [.. byRole[Role.Untested]];
        Failed = [.. byRole[Role.Failed]];
        Current = [.. usable[false]];
        Outdated = [.. usable[true]];
        ByToken = backends.ToDictionary(backend => backend.Token);
    }

    /// <summary>These and the canaries share the requests, unless those are diverted.</summary>
    public Backend[] Stable { get; }

    public Backend[] Canaries { get; }

    public uint CanaryPercent { get; }

    /// <summary>The backends that visitors are diverted from.</summary>
    public Backend[] New { get; }

    /// <summary>The backends that visitors are diverted to.</summary>
    public Backend[] Earlier { get; }

    public Backend[] Untested { get; }

    public Backend[] Failed { get; }

    /// <summary>These and the outdated ones are asked for each other's static files.</summary>
    public Backend[] Current { get; }

    public Backend[] Outdated { get; }

    public Dictionary<string, Backend> ByToken { get; }
}
