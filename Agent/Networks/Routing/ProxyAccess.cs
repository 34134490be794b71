using SwarmOrleans.Contracts;

namespace SwarmOrleans.Agent.Networks;

/// <summary>
/// Lets the ingress proxy, a process of the host, reach the routed ports of tasks. It connects to an alias of the task's ingress address, because the ingress
/// subnet may overlap a network of the host. Pure.
/// </summary>
internal static class ProxyAccess
{
    /// <summary>A reserved range that the host routes to its router.</summary>
    public const string Aliases = "241.0.0.0/8";

    public static string AliasOf(string address) => $"241{address.AsSpan(address.IndexOf('.', StringComparison.Ordinal))}";

    public static void Add(RouterConfig config, NetworkState state)
    {
        var taken = new HashSet<string>();
        foreach (var task in state.Tasks.Values.Where(t => t is { IsRouted: true, Addresses.Count: > 0 }))
        {
            // The ingress address comes first. A second entry for an alias would make nft refuse the whole change.
            var address = task.Addresses[0].Address;
            foreach (var port in state.Services.TryGetValue(task.ServiceId, out var service) && taken.Add(AliasOf(address)) ? service.RoutedPorts : [])
            {
                config.Inside.Add("routed", $"{AliasOf(address)} . {port} : {address}");
                config.Parts["proxy"] = new RouterPart(Script: $"ip route replace {Aliases} via {config.Self.RouterAddress} dev so-up\n");
                config.IsNeeded = true;
            }
        }
    }
}
