using SwarmOrleans.Contracts;
using SwarmOrleans.Orchestration;
using SwarmOrleans.Store;

namespace SwarmOrleans.Silo.Dispatching;

/// <summary>Identifies a stored object that may have to be resent to an agent.</summary>
/// <param name="Kind">A node, service or task; a network stands for all on it.</param>
/// <param name="Id">Its id.</param>
internal readonly record struct NetworkKey(ObjectKind Kind, string Id);

/// <summary>Tracks the networks that each assignment stream subscribes to, so that a change reaches only affected streams. Thread-safe.</summary>
internal sealed class NetworkSubscriptions
{
    // The topic for nodes and published ports, to which every overlay node subscribes.
    private const string GlobalTopic = "";

    private readonly Dictionary<string, HashSet<SessionReader>> _readers = [];
    private readonly Lock _lock = new();

    /// <summary>Subscribes the stream to nodes and published ports.</summary>
    public void Join(SessionReader reader) => Join(reader, GlobalTopic);

    /// <summary>Subscribes the stream to a network. Existing objects are marked dirty too: they may have changed since they were read.</summary>
    public void Join(SessionReader reader, string networkId)
    {
        lock (_lock)
        {
            if (!_readers.TryGetValue(networkId, out var readers))
            {
                _readers.Add(networkId, readers = []);
            }

            readers.Add(reader);
        }

        reader.MarkNetwork(new NetworkKey(ObjectKind.Network, networkId));
    }

    /// <summary>Unsubscribes the stream from a network.</summary>
    public void Leave(SessionReader reader, string networkId = GlobalTopic)
    {
        lock (_lock)
        {
            if (_readers.TryGetValue(networkId, out var readers) && readers.Remove(reader) && readers.Count == 0)
            {
                _readers.Remove(networkId);
            }
        }
    }

    /// <summary>Notifies the subscribers of a change.</summary>
    public void Route(StoreChange change)
    {
        if (change.Kind is not (ObjectKind.Task or ObjectKind.Service or ObjectKind.Node or ObjectKind.HostCertificate))
        {
            return;
        }

        lock (_lock)
        {
            if (_readers.Count == 0)
            {
                return;
            }

            var key = new NetworkKey(change.Kind, change.Id);
            if (_readers.TryGetValue(AssignedRoutes.Topic, out var proxies) && AssignedRoutes.IsAffectedBy(change))
            {
                proxies.ToList().ForEach(reader => reader.MarkNetwork(key));
            }

            foreach (var reader in TopicsOf(change.Old).Concat(TopicsOf(change.New)).Distinct()
                .SelectMany(id => _readers.GetValueOrDefault(id) ?? (IEnumerable<SessionReader>)[]).Distinct())
            {
                if (change.Kind != ObjectKind.Node || !Equals(NetworkItems.Of((Node?)change.Old), NetworkItems.Of((Node?)change.New)))
                {
                    reader.MarkNetwork(key);
                }
            }
        }
    }

    private static IEnumerable<string> TopicsOf(IStoreObject? item) => item switch
    {
        Node { NetworkNumber: > 0 } => [GlobalTopic],
        SwarmTask { Networks.Count: > 0 } task => task.Networks.Select(n => n.Network.IsIngress() ? GlobalTopic : n.Network.Id),
        Service { Spec: { } spec } service => spec.Networks().Select(n => n.Target)
            .Concat(service.Endpoint?.Spec.NeedsIngress() == true || spec.Endpoint.NeedsIngress() ? [GlobalTopic] : []),
        _ => [],
    };
}
