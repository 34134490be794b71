using SwarmOrleans.Contracts;

namespace SwarmOrleans.Agent.Networks;

/// <summary>The backends of each service, and the virtual IPs and published ports that lead to them. Pure.</summary>
internal static class LoadBalancerPlan
{
    /// <summary>The task's places in the pools of its service.</summary>
    public static void CountTask(RouterConfig config, TaskView view, int count)
    {
        if (view is not { Service: { } service, Task: var task })
        {
            return;
        }

        var standsIn = !view.IsServed && (task.IsFallback || (task.IsStarting && IsNamedLike(service, task)));
        foreach (var address in task.Addresses)
        {
            var isEncrypted = config.Encrypted.Contains(address.NetworkId);
            var isBackend = (view.IsReachable && (task.IsOpen || standsIn)) || view.IsLastResort(isEncrypted);
            if (isBackend && service.Addresses.Any(vip => vip.NetworkId == address.NetworkId))
            {
                var avoidance = view.Avoidance.On(isEncrypted);
                config.CountBackend(VipPool(service, address.NetworkId), address.Address, count, avoidance);
            }
        }

        // The ingress address comes first. A task that is about to be replaced may have none.
        var isOpen = (view.IsReachable && task.IsOpen) || view.IsLastResort(isEncrypted: false);
        if (isOpen && task.Addresses is [var ingress, ..] && !config.Encrypted.Contains(ingress.NetworkId))
        {
            var key = service.FormerPorts.Any(former => former.Key == task.PortsKey) ? task.PortsKey : 0;
            foreach (var pool in PortPools(service).Where(pool => pool.FormerKey == key))
            {
                config.CountBackend(pool, ingress.Address, count, view.Avoidance.Plain);
            }
        }
    }

    /// <summary>The service's pools that have a backend.</summary>
    public static List<BackendPool> Filled(RouterConfig config, NetworkService service) =>
    [
        .. service.Addresses.Select(vip => VipPool(service, vip.NetworkId)).Concat(PortPools(service))
            .Where(config.HasBackends),
    ];

    /// <summary>The service's virtual IPs, and its ports if they have a backend.</summary>
    public static void CountService(RouterConfig config, NetworkService service, List<BackendPool> filled, int count)
    {
        foreach (var vip in service.Addresses)
        {
            var pool = VipPool(service, vip.NetworkId);
            if (filled.Contains(pool))
            {
                config.VirtualIps.Count(vip.Address, pool, count);
            }
            else
            {
                config.Inside.Count(("idle", vip.Address), "", count);
            }
        }

        foreach (var (pool, ports) in PortsByPool(service))
        {
            if (filled.Contains(pool))
            {
                CountPorts(config, pool, ports, count);
            }
        }
    }

    private static void CountPorts(RouterConfig config, BackendPool pool, IEnumerable<PortConfig> ports, int count)
    {
        foreach (var bindings in ports.GroupBy(p => p.PublishedPort))
        {
            var addresses = bindings.Select(p => Subnet.TryParseAddress(p.HostIp)).OfType<uint>().Distinct();
            var port = new PublishedPort(
                pool,
                bindings.First().TargetPort,
                IsOnAllAddresses: bindings.Any(p => p.HostIp.Length == 0),
                IsBound: bindings.Any(p => p.HostIp.Length > 0),
                string.Join(' ', addresses.Select(Subnet.Format)));
            config.Ports.Count((pool.Protocol, bindings.Key), port, count);
        }
    }

    private static BackendPool VipPool(NetworkService service, string networkId) =>
        new(service.Id, Protocol: "", networkId);

    // All ports of one protocol share a pool, so a change of backends is the same for one port as for thousands.
    private static BackendPool PortPool(NetworkService service, PortConfig.Types.Protocol protocol) =>
        new(service.Id, NameOf(protocol), NetworkId: "");

    private static IEnumerable<BackendPool> PortPools(NetworkService service) =>
        PortsByPool(service).Select(group => group.Pool);

    private static IEnumerable<(BackendPool Pool, IEnumerable<PortConfig> Ports)> PortsByPool(NetworkService service)
    {
        foreach (var ports in service.Ports.Concat(service.BoundPorts).GroupBy(p => p.Protocol))
        {
            yield return (PortPool(service, ports.Key), ports);
        }

        foreach (var former in service.FormerPorts)
        {
            foreach (var ports in former.Ports.GroupBy(p => p.Protocol))
            {
                yield return (PortPool(service, ports.Key) with { FormerKey = former.Key }, ports);
            }
        }
    }

    private static string NameOf(PortConfig.Types.Protocol protocol) => protocol.ToString().ToLowerInvariant();

    // Such a task's host name resolves to the virtual IP, and must lead to the task before it is healthy (NET-14).
    private static bool IsNamedLike(NetworkService service, NetworkTask task) =>
        task.Names.Intersect(task.Addresses.SelectMany(a => a.Aliases).Append(service.Name), StringComparer.OrdinalIgnoreCase).Any();
}
