using SwarmOrleans.Store.Tables;

namespace SwarmOrleans.Store.Applying;

/// <summary>The immutable replicated state: the tables and each manager's verdicts.</summary>
internal sealed record StoreState(ulong Version, long Index, TableSet Tables, PersistentMap<OriginState> Origins)
{
    public static readonly StoreState Empty = new(0, 0, TableSet.Empty, PersistentMap<OriginState>.Empty);
}
