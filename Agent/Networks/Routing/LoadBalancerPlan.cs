using SwarmOrleans.Contracts;

namespace SwarmOrleans.Agent.Networks;

/// <summary>The rules that balance virtual IPs and published ports over the backends of each service. Pure.</summary>
internal static class LoadBalancerPlan
{
    /// <param name="config">Receives the rules.</param>
    /// <param name="state">The managers' state.</param>
    /// <param name="encrypted">Ids of the node's encrypted networks.</param>
    public static void Add(RouterConfig config, NetworkState state, IReadOnlySet<string> encrypted)
    {
        var tasksOf = state.Tasks.Values.Where(state.IsReachable).OrderBy(t => t.Id, StringComparer.Ordinal).ToLookup(t => t.ServiceId);
        foreach (var service in state.Services.Values)
        {
            var open = tasksOf[service.Id].Where(t => t.IsOpen).ToList();
            var backends = open.Count > 0 ? open
                : tasksOf[service.Id].Where(t => t.IsFallback || (t.IsStarting && IsNamedLike(service, t)));
            foreach (var vip in service.Addresses)
            {
                AddVip(config, vip.Address, [.. backends.SelectMany(t => t.Addresses).Where(a => a.NetworkId == vip.NetworkId).Select(a => a.Address)]);
            }

            // The ingress address comes first. A task that is about to be replaced may have none.
            Publish(config, service.Ports.Concat(service.BoundPorts), [.. open.Where(t => t.Addresses.Count > 0 && !encrypted.Contains(t.Addresses[0].NetworkId)).Select(t => t.Addresses[0].Address)]);
        }
    }

    /// <summary>All ports of one protocol share a chain, so a change of backends costs the same for one port as for thousands.</summary>
    public static void Publish(RouterConfig config, IEnumerable<PortConfig> ports, List<string> backends)
    {
        foreach (var group in ports.Where(_ => backends.Count > 0).GroupBy(p => p.Protocol.ToString().ToLowerInvariant()))
        {
            var (protocol, chain) = (group.Key, "");

            // A port that is taken already would make nft refuse the whole change.
            foreach (var bindings in group.GroupBy(p => p.PublishedPort).Where(g => config.Published.Add((protocol, g.Key))))
            {
                var port = bindings.First();
                Listen(config, protocol, bindings);
                if (chain.Length == 0)
                {
                    chain = $"p_{protocol}_{port.PublishedPort}";
                    config.Inside.Chains[chain] = $"meta l4proto {protocol} {Balance(config, backends)} : {protocol} dport map @{protocol}_targets";
                }

                config.Inside.Add("published", $"{protocol} . {port.PublishedPort} : jump {chain}");
                config.Inside.Add($"{protocol}_targets", $"{port.PublishedPort} : {port.TargetPort}");
                config.IsNeeded = true;
                if (port.Protocol == PortConfig.Types.Protocol.Udp)
                {
                    config.UdpPorts.Add(port.PublishedPort);
                }
            }
        }
    }

    private static void Listen(RouterConfig config, string protocol, IEnumerable<PortConfig> bindings)
    {
        foreach (var port in bindings)
        {
            var key = $"{protocol} . {port.PublishedPort}";
            config.Outside.Add(port.HostIp.Length == 0 ? "ports" : "bound_ports", key);
            if (Subnet.TryParseAddress(port.HostIp) is not { } address)
            {
                continue;
            }

            config.Outside.Add("bound", $"{Subnet.Format(address)} . {key}");
            if (port.Protocol == PortConfig.Types.Protocol.Udp)
            {
                config.UdpAddresses[port.PublishedPort] = [.. config.UdpAddresses.GetValueOrDefault(port.PublishedPort, []), address];
            }
        }
    }

    // Such a task's host name resolves to the virtual IP, and must lead to the task before it is healthy (NET-14).
    private static bool IsNamedLike(NetworkService service, NetworkTask task) =>
        task.Names.Intersect(task.Addresses.SelectMany(a => a.Aliases).Append(service.Name), StringComparer.OrdinalIgnoreCase).Any();

    private static void AddVip(RouterConfig config, string address, List<string> backends)
    {
        if (backends.Count == 0)
        {
            config.Inside.Add("idle", address);
            return;
        }

        var chain = $"v_{address.Replace('.', '_')}";
        config.Inside.Chains[chain] = Balance(config, backends);
        config.Inside.Add("virtual", $"{address} : jump {chain}");
    }

    private static string Balance(RouterConfig config, List<string> backends)
    {
        config.Backends.UnionWith(backends);
        return $"dnat ip to numgen random mod {backends.Count} map {{ {string.Join(", ", backends.Select((b, i) => $"{i} : {b}"))} }}";
    }
}
