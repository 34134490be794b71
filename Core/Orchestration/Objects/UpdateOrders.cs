using SwarmOrleans.Contracts;
using Order = SwarmOrleans.Contracts.UpdateConfig.Types.UpdateOrder;

namespace SwarmOrleans.Orchestration.Objects;

/// <summary>The update order of a routed Compose service whose files set none (REL-7). Pure.</summary>
public static class UpdateOrders
{
    /// <summary>Sets the order of a spec that is not frozen, if that is left to the managers.</summary>
    public static void Choose(ServiceSpec? spec)
    {
        if (spec?.Update is { Defaults.Order: true } update)
        {
            update.Order = ObstacleOf(spec) is null ? Order.StartFirst : Order.StopFirst;
        }
    }

    /// <summary>What two tasks of one slot cannot share, such as "a host port"; null if there is nothing.</summary>
    public static string? ObstacleOf(ServiceSpec spec)
    {
        var container = spec.Task.Container;
        if (container?.Mounts.FirstOrDefault(IsWritableVolume) is { } mount)
        {
            return $"a writable volume at {mount.Target}";
        }

        var hasHostPort = spec.Endpoint?.Ports.Any(port => port.PublishMode == PortConfig.Types.PublishMode.Host);
        if (hasHostPort == true || spec.Endpoint?.RouteTransport == RouteTransport.Host)
        {
            return "a host port";
        }

        if (spec.Task.Networks.Any(network => network.Addresses.Count > 0))
        {
            return "a fixed address";
        }

        if (spec.Task.Project is { ContainerName.Length: > 0 })
        {
            return "a container_name";
        }

        var hasOwnHostname = container?.Hostname.Length > 0 && spec.Task.Project?.HasDefaultHostname != true;
        return hasOwnHostname ? "a hostname" : null;
    }

    public static bool IsWritableVolume(Mount mount) =>
        !mount.Readonly
        && (mount.Type is Mount.Types.Type.Volume or Mount.Types.Type.Cluster || LocalMounts.IsLocal(mount));
}
