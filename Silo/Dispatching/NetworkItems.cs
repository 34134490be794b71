using Google.Protobuf;
using SwarmOrleans.Contracts;
using SwarmOrleans.Contracts.Templates;
using SwarmOrleans.Control.Networks;
using SwarmOrleans.Control.Routes;
using SwarmOrleans.Orchestration.Objects;
using SwarmOrleans.Store;
using PublishMode = SwarmOrleans.Contracts.PortConfig.Types.PublishMode;

namespace SwarmOrleans.Silo.Dispatching;

/// <summary>
/// The network state that an agent receives (NET-11). For services and tasks that share no network with its own tasks, that is only their routing mesh backends.
/// </summary>
internal static class NetworkItems
{
    private const int ShortId = 12;
    private const int MaxPathKey = 128;
    private const int MaxAddresses = 16;

    /// <summary>Null for a node without overlay networking or without a number.</summary>
    public static NetworkItem? Of(Node? node, uint clusterPort = 0, TrafficPhase phase = TrafficPhase.Off)
    {
        if (node is not { NetworkNumber: > 0, Description.NetworkOffer: { } offer })
        {
            return null;
        }

        var item = new NetworkNode
        {
            Id = node.Id,
            Number = node.NetworkNumber,
            Address = offer.Address.Length > 0 ? offer.Address : node.Status?.Addr ?? "",
            Port = offer.UsesClusterPort && clusterPort > 0 ? clusterPort : offer.Port,
            IsDown = node.Status?.State == NodeStatus.Types.State.Down,
            EncryptionKey = node.CanEncrypt() ? offer.EncryptionKey : ByteString.Empty,

            // Agents of 0.6.0 read these two.
            AnswersProbes = true,
            FencesLostTasks = true,
            TrafficPhase = phase,
        };
        if (offer.PathKey.Length is > 0 and <= MaxPathKey)
        {
            item.Hostname = node.DisplayName();
            item.PathKey = offer.PathKey;
            item.JoinAddress = offer.JoinAddress;
            item.IsAddressExplicit = offer.Address.Length > 0 && !offer.IsAddressDetected;
            item.LocalAddresses.AddRange(offer.LocalAddresses.Take(MaxAddresses));
            item.ObservedAddresses.AddRange(TrafficRules.ObservedAddressesOf(node));
        }

        return new NetworkItem { Node = item };
    }

    /// <summary>Null for a service that is irrelevant to the agent.</summary>
    /// <param name="service">The service.</param>
    /// <param name="view">Where its revisions and tasks are looked up.</param>
    /// <param name="networks">Networks of the agent's tasks.</param>
    public static NetworkItem? Of(Service? service, StoreView view, IReadOnlySet<string> networks)
    {
        if (service?.Spec is null)
        {
            return null;
        }

        var item = new NetworkService { Id = service.Id };
        foreach (var port in (service.Endpoint?.Ports ?? []).Where(p => p is { PublishMode: PublishMode.Ingress, PublishedPort: > 0 }))
        {
            (port.HostIp.Length == 0 ? item.Ports : item.BoundPorts).Add(port);
        }

        if (service.ActiveSpec().Networks().Any(n => networks.Contains(n.Target)))
        {
            item.Name = service.Spec.Annotations?.Name ?? "";
            item.Addresses.AddRange((service.Endpoint?.VirtualIps ?? []).Where(v => networks.Contains(v.NetworkId))
                .Select(v => new NetworkAddress { NetworkId = v.NetworkId, Address = WithoutPrefix(v.Addr) }));
            if (service.ActiveSpec().Endpoint?.Mode == EndpointSpec.Types.ResolutionMode.Dnsrr)
            {
                item.DnsrrNetworkIds.AddRange(
                    service.ActiveSpec().Networks().Select(network => network.Target).Where(networks.Contains));
            }
        }

        if (service.ActiveSpec().Routes.Count > 0)
        {
            item.RoutedPorts.AddRange(ProxyItems.TargetPortsOf(view, service));
        }

        item.FormerPorts.AddRange(EarlierPorts.Of(view, service));
        var ports = item.Ports.Count + item.BoundPorts.Count + item.RoutedPorts.Count + item.FormerPorts.Count;
        return ports + item.Name.Length == 0 ? null : new NetworkItem { Service = item };
    }

    /// <summary>Null for a task that is unassigned, terminated or irrelevant to the agent.</summary>
    /// <param name="task">The task.</param>
    /// <param name="view">Where its node is looked up.</param>
    /// <param name="networks">Networks of the agent's tasks.</param>
    public static NetworkItem? Of(SwarmTask? task, StoreView view, IReadOnlySet<string> networks)
    {
        if (task is null || task.Status.State is < TaskState.Assigned or > TaskState.Running || view.Find<Node>(task.NodeId)?.UsesSwarmdOverlay() != true)
        {
            return null;
        }

        if (!task.Networks.Any(n => networks.Contains(n.Network.Id)))
        {
            return task.Networks.Any(n => n.Network.IsIngress()) ? Create(task, view, networks) : null;
        }

        var item = Create(task, view, networks);
        if (task.IsGuestRange())
        {
            item.Task.Standalone = task.Status.Container?.Standalone;
        }
        else if (task.Status.State >= TaskState.Starting && !task.IsStandby)
        {
            item.Task.Names.AddRange(NamesOf(task, view.Find<Node>(task.NodeId)?.Description));
            item.Task.IsStarting = task.Status.State == TaskState.Starting && task.IsWanted();
            item.Task.IsFallback = IsFallback(task);
        }

        return item;
    }

    private static bool IsOnlyForProxies(SwarmTask task) =>
        (task.IsStandby || task.AwaitsTest) && task.DesiredState == TaskState.Running && task.IsServing();

    // Servers that form a cluster must reach each other, and some themselves, before any is healthy (NET-14).
    private static bool IsFallback(SwarmTask task)
    {
        var isStarting = task.Status.State == TaskState.Starting && task.Lifecycle() is null;
        var isUp = task.HasLiveContainer() || task.LivePhase() == ContainerLifecycle.Types.Phase.Paused;
        return task.Spec?.Project is not null && task.IsWanted() && !task.IsServing() && (isStarting || isUp);
    }

    // One that was lost with its engine is known to have ended (NET-21).
    private static bool MayServeWhileLost(SwarmTask task, StoreView view) =>
        task is { Lost: true, DesiredState: <= TaskState.Complete }
        && task.IsServing()
        && NodeConditions.OfEngine(view.Find<Node>(task.NodeId)) is not { IsExhausted: true };

    // NET-14
    private static string[] NamesOf(SwarmTask task, NodeDescription? node)
    {
        var container = task.Status.Container?.ContainerId ?? "";
        return Array.FindAll([DisplayNames.Of(task), container[..Math.Min(container.Length, ShortId)], HostnameOf(task, node)], (string name) => name.Length > 0);
    }

    private static string HostnameOf(SwarmTask task, NodeDescription? node)
    {
        try
        {
            return task.Spec?.Container is { Hostname.Length: > 0 } ? ContainerTemplates.Expand(node, task).Hostname : "";
        }
        catch (TemplateException)
        {
            // The agent rejects the task with the same error.
            return "";
        }
    }

    private static NetworkItem Create(SwarmTask task, StoreView view, IReadOnlySet<string> networks) => new()
    {
        Task = new NetworkTask
        {
            Id = task.Id,
            ServiceId = task.ServiceId,
            NodeId = task.NodeId,
            IsOpen = task.IsServing() && task.IsWanted() && !task.DrainsForCommand() && !task.AwaitsTest,
            IsStandby = IsOnlyForProxies(task),
            IsLost = MayServeWhileLost(task, view),
            IsStopping = task.DesiredState > TaskState.Complete,
            Starts = task.Lifecycle()?.Starts ?? 0,
            IsRouted = task.Endpoint?.Spec?.RouteTransport == RouteTransport.Overlay,
            PortsKey = EarlierPorts.KeyOf(task.Endpoint?.Spec),
            Addresses =
            {
                task.Networks.Where(n => n.Addresses.Count > 0 && (n.Network.IsIngress() || networks.Contains(n.Network.Id)))
                    .SelectMany(n => n.Addresses.Take(task.IsGuestRange() ? int.MaxValue : 1).Select(a => new NetworkAddress { NetworkId = n.Network.Id, Address = WithoutPrefix(a), Aliases = { n.Aliases } })),
            },
        },
    };

    private static string WithoutPrefix(string address) => address.Split('/')[0];
}
