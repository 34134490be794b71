using SwarmOrleans.Contracts;
using SwarmOrleans.Orchestration;
using SwarmOrleans.Store;
using Action = SwarmOrleans.Contracts.AssignmentChange.Types.AssignmentAction;

namespace SwarmOrleans.Silo.Dispatching;

/// <summary>The overlay network state sent to one agent (NET-11). Nodes without our overlay driver, such as stock engines, get none.</summary>
internal sealed class AssignedNetworks : IDisposable
{
    private readonly Dictionary<NetworkKey, NetworkItem> _sent = [];
    private readonly HashSet<string> _networks = [];
    private readonly string _nodeId;
    private readonly NetworkSubscriptions _subscriptions;
    private readonly SessionReader _reader;
    private readonly bool _providesOverlay;

    /// <param name="node">The agent's node as it has registered.</param>
    /// <param name="subscriptions">Notifies the stream of changes.</param>
    /// <param name="reader">The stream.</param>
    public AssignedNetworks(Node? node, NetworkSubscriptions subscriptions, SessionReader reader)
    {
        (_nodeId, _subscriptions, _reader) = (node?.Id ?? "", subscriptions, reader);
        _providesOverlay = node?.UsesSwarmdOverlay() == true;
        if (_providesOverlay)
        {
            subscriptions.Join(reader);
        }
    }

    /// <summary>Adds the assignment changes for the keys.</summary>
    /// <param name="view">The state.</param>
    /// <param name="keys">Objects that may have changed; null for all.</param>
    /// <param name="changes">Receives the changes.</param>
    public void AddChanges(StoreView view, IEnumerable<NetworkKey>? keys, ICollection<AssignmentChange> changes)
    {
        if (!_providesOverlay)
        {
            return;
        }

        var concerned = (keys ?? [new NetworkKey(ObjectKind.Network, ""), .. _sent.Keys]).ToHashSet();
        concerned.UnionWith(FollowOwnTasks(view));
        foreach (var key in concerned.SelectMany(k => Expand(view, k)).Distinct().ToList())
        {
            AddChanges(key, ItemOf(view, key), changes);
        }
    }

    /// <summary>Cancels all subscriptions.</summary>
    public void Dispose()
    {
        if (_providesOverlay)
        {
            _subscriptions.Leave(_reader);
            _networks.ToList().ForEach(id => _subscriptions.Leave(_reader, id));
        }
    }

    // Networks that the agent's tasks have joined or left.
    private List<NetworkKey> FollowOwnTasks(StoreView view)
    {
        var now = view.Tasks.OfNode(_nodeId).Where(t => t.Networks.Count > 0 && !t.HasEnded()).SelectMany(t => t.Networks)
            .Where(n => n.Addresses.Count > 0 && !n.Network.IsIngress()).Select(n => n.Network.Id).ToHashSet();
        var (left, come) = (_networks.Except(now).ToList(), now.Except(_networks).ToList());
        left.ForEach(id => _subscriptions.Leave(_reader, id));
        come.ForEach(id => _subscriptions.Join(_reader, id));
        _networks.ExceptWith(left);
        _networks.UnionWith(come);
        return [.. left.Concat(come).Select(id => new NetworkKey(ObjectKind.Network, id))];
    }

    private IEnumerable<NetworkKey> Expand(StoreView view, NetworkKey key)
    {
        switch (key.Kind)
        {
            case ObjectKind.Network when key.Id.Length == 0:
                return view.All<Node>().Select(n => new NetworkKey(ObjectKind.Node, n.Id))
                    .Concat(view.Services.HoldingKey(StoreKeys.UseOfIngress).Select(s => new NetworkKey(ObjectKind.Service, s.Id)))
                    .Concat(view.IngressNetwork is { } ingress ? TasksOn(view, ingress.Id) : []);
            case ObjectKind.Network:
                return view.Services.ReferencingNetwork(key.Id).Select(s => new NetworkKey(ObjectKind.Service, s.Id)).Concat(TasksOn(view, key.Id));
            case ObjectKind.Node when !_sent.ContainsKey(key):
                // Its tasks were of no use without it.
                return view.Tasks.OfNode(key.Id).Where(t => t.Networks.Count > 0).Select(t => new NetworkKey(ObjectKind.Task, t.Id)).Prepend(key);
            default:
                return [key];
        }
    }

    private static IEnumerable<NetworkKey> TasksOn(StoreView view, string networkId) =>
        view.Tasks.ReferencingNetwork(networkId).Select(t => new NetworkKey(ObjectKind.Task, t.Id));

    private NetworkItem? ItemOf(StoreView view, NetworkKey key) => key.Kind switch
    {
        ObjectKind.Node => NetworkItems.Of(view.Find<Node>(key.Id), view.Cluster?.VXLANUDPPort ?? 0),
        ObjectKind.Service => NetworkItems.Of(view.Find<Service>(key.Id), view, _networks),
        _ => NetworkItems.Of(view.Find<SwarmTask>(key.Id), view, _networks),
    };

    private void AddChanges(NetworkKey key, NetworkItem? item, ICollection<AssignmentChange> changes)
    {
        if (item is null)
        {
            if (_sent.Remove(key))
            {
                changes.Add(new AssignmentChange { Action = Action.Remove, Assignment = new Assignment { NetworkItem = Name(key) } });
            }
        }
        else if (!item.Equals(_sent.GetValueOrDefault(key)))
        {
            _sent[key] = item;
            changes.Add(new AssignmentChange { Action = Action.Update, Assignment = new Assignment { NetworkItem = item } });
        }
    }

    private static NetworkItem Name(NetworkKey key) => key.Kind switch
    {
        ObjectKind.Node => new NetworkItem { Node = new NetworkNode { Id = key.Id } },
        ObjectKind.Service => new NetworkItem { Service = new NetworkService { Id = key.Id } },
        _ => new NetworkItem { Task = new NetworkTask { Id = key.Id } },
    };
}
