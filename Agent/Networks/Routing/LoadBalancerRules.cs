namespace SwarmOrleans.Agent.Networks;

/// <summary>
/// The load balancers as they are in the kernel. Each pool has a chain, which picks a random key in the pool's range of
/// the map <c>backends</c>. The last backend takes the key of one that leaves, so a change rewrites one chain and at
/// most two elements, whatever the pool's size.
/// </summary>
/// <param name="firstCapacity">Keys in a new pool's range. A pool that outgrows its range moves.</param>
internal sealed class LoadBalancerRules(int firstCapacity = 1024)
{
    private const string Map = "backends";

    private readonly Dictionary<BackendPool, Pool> _pools = [];
    private readonly Dictionary<int, Stack<long>> _freeRanges = [];
    private long _nextKey;
    private long _lastChain;

    /// <summary>The kernel's table is empty.</summary>
    public void Clear()
    {
        _pools.Clear();
        _freeRanges.Clear();
        _nextKey = 0;
        _lastChain = 0;
    }

    /// <summary>Adds the change to the router's and the host's transaction, and assumes that they succeed.</summary>
    public void Change(RouterChange change, NftTransaction inside, NftTransaction outside)
    {
        var changedPools = change.Members.GroupBy(member => member.Key.Pool).ToList();
        var keys = new Dictionary<long, (string? Old, string? New)>();
        foreach (var members in changedPools)
        {
            ChangePool(members, keys, inside);
        }

        foreach (var (key, (old, now)) in keys)
        {
            inside.Change(Map, $"{key}", old, now);
        }

        foreach (var (address, old, now) in change.VirtualIps)
        {
            inside.Change("virtual", address, JumpTo(old), JumpTo(now));
        }

        foreach (var ((protocol, number), old, now) in change.Ports)
        {
            var key = $"{protocol} . {number}";
            inside.Change("published", key, JumpTo(old?.Pool), JumpTo(now?.Pool));
            inside.Change($"{protocol}_targets", $"{number}", TargetOf(old), TargetOf(now));
            ChangeListeners(key, old, now, outside);
        }

        foreach (var members in changedPools)
        {
            if (_pools[members.Key] is { Backends.Count: 0 } empty)
            {
                inside.DeleteChain(empty.Chain);
                Release(empty);
                _pools.Remove(members.Key);
            }
        }
    }

    private static string? TargetOf(PublishedPort? port) => port is null ? null : $"{port.Target}";

    private static void ChangeListeners(string key, PublishedPort? old, PublishedPort? now, NftTransaction outside)
    {
        outside.Change("ports", key, Element(old?.IsOnAllAddresses), Element(now?.IsOnAllAddresses));
        outside.Change("bound_ports", key, Element(old?.IsBound), Element(now?.IsBound));
        var before = old?.SplitAddresses() ?? [];
        var after = now?.SplitAddresses() ?? [];
        foreach (var address in before.Union(after))
        {
            outside.Change(
                "bound", $"{address} . {key}", Element(before.Contains(address)), Element(after.Contains(address)));
        }

        static string? Element(bool? exists) => exists == true ? "" : null;
    }

    // The second rule serves a packet that meets the old chain and the new map in the instant of a change.
    private static void WriteChain(Pool pool, string protocol, NftTransaction inside)
    {
        var match = protocol.Length == 0 ? "" : $"meta l4proto {protocol} ";
        var port = protocol.Length == 0 ? "" : $" : {protocol} dport map @{protocol}_targets";
        inside.SetChain(
            pool.Chain,
            $"{match}dnat ip to numgen random mod {pool.Backends.Count} offset {pool.FirstKey} map @{Map}{port}",
            $"{match}dnat ip to {pool.Backends[0]}{port}");
    }

    // Several pools may use one key in turn. The kernel gets the sum.
    private static void SetKey(Dictionary<long, (string? Old, string? New)> keys, long key, string? old, string? now) =>
        keys[key] = (keys.TryGetValue(key, out var earlier) ? earlier.Old : old, now);

    private static void Remove(Pool pool, string address, Dictionary<long, (string? Old, string? New)> keys)
    {
        var last = pool.Backends.Count - 1;
        var moved = pool.Backends[last];
        var place = pool.Places[address];
        pool.Backends[place] = moved;
        pool.Places[moved] = place;
        pool.Backends.RemoveAt(last);
        pool.Places.Remove(address);
        SetKey(keys, pool.FirstKey + place, address, moved);
        SetKey(keys, pool.FirstKey + last, moved, null);
    }

    private void ChangePool(
        IGrouping<BackendPool, Changed<(BackendPool Pool, string Address), string>> members,
        Dictionary<long, (string? Old, string? New)> keys,
        NftTransaction inside)
    {
        if (!_pools.TryGetValue(members.Key, out var pool))
        {
            pool = new Pool($"pool{++_lastChain}") { FirstKey = Allocate(firstCapacity), Capacity = firstCapacity };
            _pools.Add(members.Key, pool);
        }

        foreach (var member in members)
        {
            if (member.New is null)
            {
                Remove(pool, member.Key.Address, keys);
            }
            else
            {
                Add(pool, member.Key.Address, keys);
            }
        }

        if (pool.Backends.Count > 0)
        {
            WriteChain(pool, members.Key.Protocol, inside);
        }
    }

    private void Add(Pool pool, string address, Dictionary<long, (string? Old, string? New)> keys)
    {
        if (pool.Backends.Count == pool.Capacity)
        {
            var firstKey = Allocate(pool.Capacity * 2);
            foreach (var (place, backend) in pool.Backends.Index())
            {
                SetKey(keys, pool.FirstKey + place, backend, null);
                SetKey(keys, firstKey + place, null, backend);
            }

            Release(pool);
            pool.FirstKey = firstKey;
            pool.Capacity *= 2;
        }

        SetKey(keys, pool.FirstKey + pool.Backends.Count, null, address);
        pool.Places.Add(address, pool.Backends.Count);
        pool.Backends.Add(address);
    }

    private long Allocate(int capacity)
    {
        if (_freeRanges.TryGetValue(capacity, out var free) && free.TryPop(out var firstKey))
        {
            return firstKey;
        }

        _nextKey += capacity;
        return _nextKey - capacity;
    }

    private void Release(Pool pool)
    {
        _freeRanges.TryAdd(pool.Capacity, []);
        _freeRanges[pool.Capacity].Push(pool.FirstKey);
    }

    private string? JumpTo(BackendPool? pool) => pool is null ? null : $"jump {_pools[pool].Chain}";

    private sealed class Pool(string chain)
    {
        public string Chain => chain;

        public long FirstKey { get; set; }

        public int Capacity { get; set; }

        public List<string> Backends { get; } = [];

        public Dictionary<string, int> Places { get; } = [];
    }
}
