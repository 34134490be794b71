using SwarmOrleans.Contracts;
using SwarmOrleans.Store;

namespace SwarmOrleans.Silo.Dispatching;

/// <summary>Identifies a stored object that may have to be resent to an agent.</summary>
/// <param name="Kind">Its kind.</param>
/// <param name="Id">Its id.</param>
internal readonly record struct NetworkKey(ObjectKind Kind, string Id);

/// <summary>The assignment streams of proxy nodes, which alone hear of changes to routes. Thread-safe.</summary>
internal sealed class RouteSubscriptions
{
    private readonly HashSet<SessionReader> _readers = [];
    private readonly Lock _lock = new();

    /// <summary>
    /// Subscribes the stream. All routes are marked dirty: they may have changed since they were read.
    /// </summary>
    public void Join(SessionReader reader)
    {
        lock (_lock)
        {
            _readers.Add(reader);
        }

        reader.MarkNetwork(new NetworkKey(ObjectKind.Network, AssignedRoutes.Topic));
    }

    public void Leave(SessionReader reader)
    {
        lock (_lock)
        {
            _readers.Remove(reader);
        }
    }

    /// <summary>Notifies the subscribers of a change.</summary>
    public void Route(StoreChange change)
    {
        lock (_lock)
        {
            if (_readers.Count == 0 || !AssignedRoutes.IsAffectedBy(change))
            {
                return;
            }

            foreach (var reader in _readers)
            {
                reader.MarkNetwork(new NetworkKey(change.Kind, change.Id));
            }
        }
    }
}
