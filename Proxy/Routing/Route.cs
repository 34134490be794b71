using System.Collections.Concurrent;
using SwarmOrleans.Contracts;
using SwarmOrleans.Proxy.Authenticating;

namespace SwarmOrleans.Proxy;

/// <summary>A route as the proxy serves it.</summary>
internal sealed class Route(ServiceRoute spec, string serviceId, LoadBalancer balancer, ConcurrentQueue<RequestCounter> unreported)
{
    private RequestCounter? _stable;
    private RequestCounter? _canary;

    public ServiceRoute Spec => spec;

    public string ServiceId => serviceId;

    public LoadBalancer Balancer => balancer;

    public required RoutedService Service { get; init; }

    /// <summary>Null if the secret is missing.</summary>
    public PasswordTable? Passwords => field ??= Service.Passwords.GetValueOrDefault(spec.BasicAuth);

    public IEnumerable<string> AuthHeaders => spec.AuthHeaders.Distinct(StringComparer.OrdinalIgnoreCase);

    /// <summary>Null allows all clients.</summary>
    public AddressList? Allowed { get; } = spec.Allow.Count == 0 ? null : new AddressList(spec.Allow);

    /// <summary>Differs by service, because the services of one host receive each other's cookies.</summary>
    public string CookieName => field ??= $"swarm-{Backend.TokenOf(serviceId)[..8]}";

    public void Count(ulong canaryId, bool isError, TimeSpan latency)
    {
        ref var slot = ref canaryId == 0 ? ref _stable : ref _canary;
        var counter = slot is { } known && known.CanaryId == canaryId ? known : slot = new RequestCounter(this, canaryId);
        if (counter.Add(isError, latency))
        {
            unreported.Enqueue(counter);
        }
    }
}
