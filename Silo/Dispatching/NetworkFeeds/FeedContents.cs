using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Networks;
using SwarmOrleans.Orchestration.Objects;
using SwarmOrleans.Store;

namespace SwarmOrleans.Silo.Dispatching.NetworkFeeds;

/// <summary>
/// What each feed holds, as a function of the state (NET-11). The feed of a network has the items for an agent that is
/// on that network alone; those for an agent on several networks are merged from them.
/// </summary>
internal static class FeedContents
{
    /// <summary>The feed of nodes and of the routing mesh, which every overlay node reads.</summary>
    public const string Global = "";

    /// <summary>The feeds that an agent reads: the global one, and those of its tasks' networks.</summary>
    public static SortedSet<string> FeedsOfNode(StoreView view, string nodeId)
    {
        var feeds = new SortedSet<string>(StringComparer.Ordinal) { Global };
        foreach (var task in view.Tasks.OfNode(nodeId))
        {
            if (!task.HasEnded())
            {
                feeds.UnionWith(task.Networks.Where(n => n.Addresses.Count > 0).Select(FeedOf));
            }
        }

        return feeds;
    }

    /// <summary>The feeds that may have an item for the object.</summary>
    public static IEnumerable<string> FeedsOf(IStoreObject? stored) => stored switch
    {
        Node => [Global],
        SwarmTask { Networks.Count: > 0 } task => task.Networks.Select(FeedOf),
        Service { Spec: not null } service => FeedsOfService(service),
        _ => [],
    };

    /// <summary>The other objects whose items depend on what has changed.</summary>
    public static IEnumerable<IStoreObject> DependantsOf(StoreChange change, StoreView view)
    {
        // A task has an item only on an overlay node, and its host name may be a template over that node.
        if (!Equals((change.Old as Node)?.Description, (change.New as Node)?.Description))
        {
            return view.Tasks.OfNode(change.Id);
        }

        // The target port of an earlier spec stays routed while a task has that spec.
        if (change.Old is SwarmTask task && !task.HasEnded() && ((SwarmTask?)change.New)?.HasEnded() != false)
        {
            var service = view.Find<Service>(task.ServiceId);
            return service?.Spec is not null && service.ActiveSpec().Routes.Count > 0 ? [service] : [];
        }

        return [];
    }

    /// <summary>All objects that may have an item in the feed.</summary>
    public static IEnumerable<NetworkKey> CandidatesOf(StoreView view, string feed)
    {
        var networkId = feed == Global ? view.IngressNetwork?.Id : feed;
        var tasks = networkId is null ? [] : view.Tasks.ReferencingNetwork(networkId);
        if (feed == Global)
        {
            return view.All<Node>().Concat<IStoreObject>(view.All<Service>()).Concat(tasks).Select(KeyOf);
        }

        // While an update waits, only its tasks tie a service to the networks of its previous spec.
        var servicesOfTasks = tasks.Select(t => new NetworkKey(ObjectKind.Service, t.ServiceId));
        return view.Services.ReferencingNetwork(feed).Select(KeyOf).Union(servicesOfTasks).Concat(tasks.Select(KeyOf));
    }

    /// <summary>Null if the feed has no item for the key.</summary>
    public static NetworkItem? ItemOf(StoreView view, string feed, NetworkKey key)
    {
        var stored = view.Find(key.Kind, key.Id);
        if (!FeedsOf(stored).Contains(feed))
        {
            return null;
        }

        HashSet<string> networks = feed == Global ? [] : [feed];
        return stored switch
        {
            Node node => NetworkItems.Of(node, view.Cluster?.VXLANUDPPort ?? 0, TrafficRules.PhaseOf(view.Cluster)),
            Service service => NetworkItems.Of(service, view, networks),
            _ => NetworkItems.Of((SwarmTask?)stored, view, networks),
        };
    }

    /// <summary>The item of a task or service for an agent that shares the networks of both items with it.</summary>
    public static NetworkItem Merge(NetworkItem first, NetworkItem second)
    {
        var merged = first.Clone();
        if (merged.Task is { } task)
        {
            task.Addresses.AddRange(second.Task.Addresses.Except(first.Task.Addresses));
            return merged;
        }

        merged.Service.Addresses.AddRange(second.Service.Addresses);
        merged.Service.DnsrrNetworkIds.AddRange(second.Service.DnsrrNetworkIds);
        if (merged.Service.Name.Length == 0)
        {
            merged.Service.Name = second.Service.Name;
        }

        return merged;
    }

    public static NetworkKey KeyOf(IStoreObject stored) => new(stored.Kind, stored.Id);

    private static string FeedOf(NetworkAttachment attachment) =>
        attachment.Network.IsIngress() ? Global : attachment.Network.Id;

    private static IEnumerable<string> FeedsOfService(Service service)
    {
        var networks = service.Spec.Networks().Concat(service.ActiveSpec().Networks()).Select(n => n.Target);
        var usesMesh = service.Endpoint?.Spec.NeedsIngress() == true || service.Spec.Endpoint.NeedsIngress();

        // Old tasks may still serve a host-mode port through the mesh.
        return usesMesh || service.Endpoint?.Ports.Count > 0 ? networks.Append(Global) : networks;
    }
}
