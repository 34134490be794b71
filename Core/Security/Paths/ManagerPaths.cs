using System.Collections.Concurrent;
using System.Collections.Immutable;
using System.Net;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.Security;

/// <summary>
/// Where this node dials each manager. Callers name a manager by its advertised address, which may be behind NAT or on
/// another network. <see cref="ManagerPathFinder"/> chooses the paths.
/// </summary>
public sealed class ManagerPaths(TimeProvider time)
{
    // By advertised address.
    private readonly ConcurrentDictionary<string, KnownManager> _joiners = new();

    // By node ID.
    private readonly ConcurrentDictionary<string, long> _unansweredSince = new();
    private readonly ConcurrentDictionary<string, string> _observed = new();
    private readonly ConcurrentDictionary<string, bool> _wasUp = new();
    private ImmutableArray<KnownManager> _all = [];
    private string[] _unclaimed = [];
    private string? _file;

    internal JoinRecord? Join { get; init; }

    internal ImmutableArray<KnownManager> All => _all;

    internal AsyncSignal Changed { get; } = new();

    /// <summary>The stored paths of a node, and the addresses of managers that an operator has given.</summary>
    public static ManagerPaths Load(StateDirectory state, IEnumerable<string> given, TimeProvider time)
    {
        var paths = new ManagerPaths(time) { Join = JoinRecord.Load(state.Path), _file = state.ManagerPathsFile };
        var listed = new ManagersFile(state.ManagersFile).Load();
        var stored = HintFile.Load(state.ManagerPathsFile, HintJson.Strict.KnownManagerArray) ?? [];
        var added = listed.Where(m => m.NodeId.Length > 0).Select(m => paths.Create(m.NodeId, m.Address));
        paths._all = [.. stored.Concat(added).DistinctBy(m => m.NodeId)];
        paths._unclaimed = [.. listed.Where(m => m.NodeId.Length == 0).Select(m => m.Address).Union(given)];
        if (paths.Unclaimed().Any())
        {
            paths._all = [.. paths._all.Select(m => m with { IsProven = false })];
        }

        return paths;
    }

    /// <summary>host:port to dial for the manager that advertises the address.</summary>
    public string Resolve(string address) => Find(address)?.Path ?? address;

    /// <summary>The same, for a socket.</summary>
    public EndPoint EndPointOf(string address) => TcpDialer.Parse(Resolve(address));

    /// <summary>The same. Unless <see cref="Confirm"/> follows soon, the manager's other addresses are tried.</summary>
    public EndPoint BeginDial(string address)
    {
        if (Find(address) is { } manager && _unansweredSince.TryAdd(manager.NodeId, time.GetTimestamp()))
        {
            Changed.Set();
        }

        return EndPointOf(address);
    }

    /// <summary>Notes whose certificate has answered a dial. False if the path has led to another manager.</summary>
    public bool Confirm(string address, string nodeId)
    {
        var manager = Find(address);
        if (manager?.NodeId == nodeId)
        {
            _unansweredSince.TryRemove(nodeId, out _);
            _wasUp[nodeId] = true;
            return true;
        }

        // At the advertised address itself, a manager may have been replaced without this node's knowledge.
        return manager is null || manager.Path == address;
    }

    /// <summary>The ID of the manager that advertises the address; null if none is known.</summary>
    public string? NodeIdAt(string address) => Find(address)?.NodeId;

    /// <summary>The address that a manager advertises now; null if it is not listed.</summary>
    public string? AddressOf(string? nodeId) => _all.FirstOrDefault(m => m.NodeId == nodeId)?.Address;

    /// <summary>Takes the cluster's list of managers. Only those that it lacks are forgotten.</summary>
    public void Update(IReadOnlyCollection<Peer> managers)
    {
        if (managers.Count > 0)
        {
            Change(all => [.. managers.Select(peer => EntryOf(peer, all).ListedAs(peer))]);
        }
    }

    /// <summary>Notes where a manager's packets came from. Behind NAT or after a move, it may listen there.</summary>
    public void NoteSource(string nodeId, IPAddress source)
    {
        if (_all.FirstOrDefault(m => m.NodeId == nodeId) is { IsConfigured: false } manager
            && IPEndPoint.TryParse(manager.Address, out var advertised)
            && !IPAddress.IsLoopback(source))
        {
            _observed[nodeId] = new IPEndPoint(source, advertised.Port).ToString();
            Changed.Set();
        }
    }

    /// <summary>Sets the path to a manager that is not listed yet, until <see cref="EndJoin"/>.</summary>
    public void BeginJoin(string nodeId, string address, string path) =>
        _joiners[address] = new KnownManager(nodeId, address, path).ProvenAt(path);

    /// <summary>The path stays if the manager has been listed meanwhile.</summary>
    public void EndJoin(string address) => _joiners.TryRemove(address, out _);

    internal List<string> CandidatesOf(KnownManager manager)
    {
        var guesses = _observed.TryGetValue(manager.NodeId, out var seen) ? Unclaimed().Prepend(seen) : Unclaimed();
        return PathRanking.Of(manager, Join, guesses);
    }

    internal TimeSpan? UnansweredFor(KnownManager manager) =>
        _unansweredSince.TryGetValue(manager.NodeId, out var since) ? time.GetElapsedTime(since) : null;

    internal void ForgetDials(KnownManager manager) => _unansweredSince.TryRemove(manager.NodeId, out _);

    /// <summary>The path has worked since this node started, and since the manager last answered nowhere.</summary>
    internal bool WasUp(KnownManager manager) => _wasUp.ContainsKey(manager.NodeId);

    internal void NoteDown(KnownManager manager) => _wasUp.TryRemove(manager.NodeId, out _);

    internal void Adopt(KnownManager manager, string path)
    {
        _wasUp[manager.NodeId] = true;
        Change(all => [.. all.Select(m => IsSame(m) ? m.ProvenAt(path) : m)]);

        bool IsSame(KnownManager other) => other.NodeId == manager.NodeId && other.Address == manager.Address;
    }

    internal void Save()
    {
        if (_file is not null)
        {
            var sorted = _all.OrderBy(m => m.NodeId, StringComparer.Ordinal).ToArray();
            HintFile.TrySave(_file, sorted, HintJson.Strict.KnownManagerArray);
        }
    }

    private KnownManager? Find(string address) =>
        _joiners.GetValueOrDefault(address) ?? _all.FirstOrDefault(m => m.Address == address);

    private KnownManager EntryOf(Peer peer, ImmutableArray<KnownManager> all)
    {
        if (_joiners.TryGetValue(peer.Addr, out var joiner) && joiner.NodeId == peer.NodeId)
        {
            return joiner;
        }

        return all.FirstOrDefault(m => m.NodeId == peer.NodeId) ?? Create(peer.NodeId, peer.Addr);
    }

    private KnownManager Create(string nodeId, string address) =>
        new(nodeId, address, Join?.ManagerId == nodeId ? Join.Address : address);

    private IEnumerable<string> Unclaimed() => _unclaimed.Except(_all.SelectMany(m => PathRanking.Of(m, Join, [])));

    private void Change(Func<ImmutableArray<KnownManager>, ImmutableArray<KnownManager>> change)
    {
        ImmutableInterlocked.Update(ref _all, change);
        Changed.Set();
    }
}
