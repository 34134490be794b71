using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Routes;
using SwarmOrleans.Orchestration.Objects;
using SwarmOrleans.Store;

namespace SwarmOrleans.Silo.Dispatching;

/// <summary>The routes, backends and certificates sent to one agent. A node that runs no proxy gets none of them.</summary>
internal sealed class AssignedRoutes(string nodeId, RouteSubscriptions subscriptions, SessionReader reader)
    : IDisposable
{
    /// <summary>The network key with this ID stands for all routes.</summary>
    public const string Topic = "_routes";

    private static readonly NetworkKey SettingsKey = new(ObjectKind.IngressConfig, IngressConfig.RowId);
    private static readonly NetworkKey ConsoleKey = new(ObjectKind.IngressConfig, ConsoleSpec.ItemId);

    // By the service's id, as it was sent.
    private readonly Dictionary<string, ulong> _protections = [];

    // Null while the node runs no proxy.
    private Dictionary<NetworkKey, ProxyItem>? _sent;

    /// <summary>Whether proxy nodes may need to hear of the change.</summary>
    public static bool IsAffectedBy(StoreChange change) => change.Kind switch
    {
        ObjectKind.HostCertificate => true,
        ObjectKind.Secret => change.Action == ChangeAction.Create,
        ObjectKind.Service => ProxyItems.RoutesOf((Service?)change.Old).Count + ProxyItems.RoutesOf((Service?)change.New).Count > 0,
        ObjectKind.Task => (change.New ?? change.Old) is SwarmTask { Endpoint.Spec.RouteTransport: not RouteTransport.None },
        ObjectKind.Node => ReachOf((Node?)change.Old) != ReachOf((Node?)change.New),
        _ => false,
    };

    /// <summary>Adds the assignment changes for the objects that may have changed; null keys stand for all.</summary>
    public void AddChanges(StoreView view, IEnumerable<NetworkKey>? keys, ICollection<AssignmentChange> changes)
    {
        if (view.IngressConfig is not { } config || view.Find<Node>(nodeId) is not { } node || !ProxyItems.IsProxyNode(config, node))
        {
            _sent?.Keys.ToList().ForEach(key => Send(key, null, changes));
            Dispose();
            return;
        }

        if (_sent is null)
        {
            (_sent, keys) = ([], null);
            subscriptions.Join(reader);
        }

        var expanded = (keys ?? [new NetworkKey(ObjectKind.Network, Topic)]).SelectMany(k => Expand(view, k));
        var dirty = expanded.Distinct().ToList();
        foreach (var key in dirty.Where(key => key.Kind != ObjectKind.IngressConfig))
        {
            var stored = view.Find(key.Kind, key.Id);
            var item = ProxyItems.Of(view, stored);
            var isOutOfReach = item is { Backend.IsOverlay: true } && !node.UsesSwarmdOverlay();
            Send(key, isOutOfReach ? null : item, changes);
            _protections.Remove(key.Id);
            if (ProtectionDigest.Of(stored as Service) is { } digest)
            {
                _protections.Add(key.Id, digest);
            }
        }

        if (dirty.Exists(key => key.Kind is ObjectKind.IngressConfig or ObjectKind.Service))
        {
            var settings = ProxyItems.Of(view, config)!;
            settings.Settings.NodeId = nodeId;
            settings.Settings.Protections.AddRange(_protections.Values.Order());
            Send(ConsoleKey, ProxyItems.OfConsole(config), changes);
            Send(SettingsKey, settings, changes);
        }
    }

    public void Dispose()
    {
        if (_sent is not null)
        {
            _sent = null;
            _protections.Clear();
            subscriptions.Leave(reader);
        }
    }

    // All that backends take from their node's status.
    private static string? ReachOf(Node? node) => node?.Status is { State: not NodeStatus.Types.State.Down } status ? status.Addr : null;

    private static NetworkKey KeyOf(IStoreObject item) => new(item.Kind, item.Id);

    private IEnumerable<NetworkKey> Expand(StoreView view, NetworkKey key) => key.Kind switch
    {
        ObjectKind.Network when key.Id == Topic =>
        [
            .. _sent!.Keys, KeyOf(view.IngressConfig!), .. view.IngressConfig!.SecretCertificates.Select(c => new NetworkKey(ObjectKind.Secret, c.SecretId)),
            .. view.All<HostCertificate>().Select(KeyOf), .. view.Services.HoldingKey(StoreKeys.UseOfRoutes).SelectMany(s => Expand(view, KeyOf(s))),
        ],
        ObjectKind.Service when _sent!.ContainsKey(key) || ProxyItems.RoutesOf(view.Find<Service>(key.Id)).Count > 0 => view.Tasks.OfService(key.Id).Select(KeyOf).Append(key),
        ObjectKind.Secret when _protections.Count > 0 && view.Find<Secret>(key.Id) is { } secret =>
            view.Services.HoldingKey(StoreKeys.RouteSecret(secret.Spec.Annotations.Name)).Select(KeyOf),
        ObjectKind.Secret => [],
        ObjectKind.Node => view.Tasks.OfNode(key.Id).Select(KeyOf),
        _ => [key],
    };

    private void Send(NetworkKey key, ProxyItem? item, ICollection<AssignmentChange> changes)
    {
        _sent!.Remove(key, out var old);
        if (item is not null)
        {
            _sent.Add(key, item);
        }

        if (!Equals(item, old))
        {
            changes.Add(new AssignmentChange { Assignment = new Assignment { ProxyItem = item ?? new ProxyItem { Id = key.Id } } });
        }
    }
}
