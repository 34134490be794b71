namespace SwarmOrleans.Agent.Networks;

/// <summary>
/// Decides which links to probe, and which to avoid (NET-16). It counts rounds instead of time, so a pause of this
/// process is not held against other nodes. Not thread-safe.
/// </summary>
/// <param name="changed">Called when a link's avoidance changes.</param>
internal sealed class LinkStates(Action<PeerLink, Avoidance> changed)
{
    /// <summary>Both paths to this many nodes fit into one round.</summary>
    public const int PeersPerRound = 32;

    public const int ProbesPerRound = 2 * PeersPerRound;
    public const int MissesToSuspect = 5;
    public const int RepliesToRecover = 8;

    private readonly Dictionary<string, Entry> _byHop = [];
    private readonly HashSet<Entry> _avoided = [];

    // By hop, the links that were avoided when they were removed.
    private readonly Dictionary<string, Entry> _dormant = [];

    // Their last result contradicts their avoidance.
    private readonly HashSet<Entry> _changing = [];
    private List<Entry> _awaited = [];
    private long _round;

    public int Count => _byHop.Count;

    public IEnumerable<PeerLink> Links => _byHop.Values.Select(entry => entry.Link);

    public IEnumerable<PeerLink> Suspected =>
        _avoided.Where(entry => entry.Avoidance == Avoidance.Suspected).Select(entry => entry.Link);

    /// <summary>In a larger swarm, a node that all others probed would get too many probes.</summary>
    public static bool ProbesIdleLinks(int nodes) => nodes <= PeersPerRound + 1;

    public bool Contains(PeerLink link) => _byHop.ContainsKey(link.Hop);

    /// <summary>A new link is used until it misses probes. One that was avoided has to recover first.</summary>
    public void Add(PeerLink link)
    {
        if (_dormant.Remove(link.Hop, out var earlier) && earlier.Link == link)
        {
            _byHop.Add(link.Hop, earlier);
            _avoided.Add(earlier);
            return;
        }

        if (earlier is not null)
        {
            Settle(earlier, Avoidance.None);
        }

        _byHop.Add(link.Hop, new Entry(link));
    }

    /// <summary>It stays avoided: when its node returns, the managers first list the tasks from before.</summary>
    public void Remove(PeerLink link)
    {
        if (!_byHop.Remove(link.Hop, out var entry))
        {
            return;
        }

        entry.IsAwaited = false;
        Settle(entry, entry.Avoidance);
        if (_avoided.Remove(entry))
        {
            _dormant.Add(link.Hop, entry);
        }
    }

    /// <summary>A reply counts for the current round, however late it is.</summary>
    public void NoteReply(string hop, bool isWithdrawn)
    {
        if (!_byHop.TryGetValue(hop, out var entry) || !entry.IsAwaited)
        {
            return;
        }

        entry.IsAwaited = false;
        if (isWithdrawn)
        {
            Settle(entry, Avoidance.Withdrawn);
            return;
        }

        entry.Misses = 0;
        entry.Replies++;
        if (entry.Avoidance == Avoidance.None || entry.Replies >= RepliesToRecover)
        {
            Settle(entry, Avoidance.None);
        }
        else
        {
            _changing.Add(entry);
        }
    }

    /// <summary>The probe could not be sent, for a reason that says nothing of the link.</summary>
    public void NoteUnsent(string hop) => _byHop.GetValueOrDefault(hop)?.IsAwaited = false;

    /// <summary>The node has announced that it withdraws its backends.</summary>
    public void NoteWithdrawn(uint number)
    {
        foreach (var hop in (string[])[Mesh.Hop(number), Mesh.EncryptedHop(number)])
        {
            if (_byHop.TryGetValue(hop, out var entry) && entry.Avoidance == Avoidance.None)
            {
                Settle(entry, Avoidance.Withdrawn);
            }
        }
    }

    /// <summary>Counts the unanswered probes as misses, and returns the hops to probe next.</summary>
    /// <param name="nodes">The size of the swarm.</param>
    /// <param name="usedHops">Those of recent connections; needed unless <see cref="ProbesIdleLinks"/>.</param>
    public List<string> NextRound(int nodes, IEnumerable<string> usedHops)
    {
        foreach (var entry in _awaited.Where(entry => entry.IsAwaited))
        {
            NoteMiss(entry);
        }

        _round++;
        var steady = OldestFirst(DueLinks(nodes, usedHops).Except(_changing));
        var changing = OldestFirst(_changing);

        // Neither kind can take all probes from the other.
        var changingShare = Math.Max(ProbesPerRound / 2, ProbesPerRound - steady.Count);
        _awaited = [.. changing.Take(changingShare).Concat(steady).Take(ProbesPerRound)];
        foreach (var entry in _awaited)
        {
            entry.IsAwaited = true;
            entry.ProbedIn = _round;
        }

        return _awaited.ConvertAll(entry => entry.Hop);
    }

    private static List<Entry> OldestFirst(IEnumerable<Entry> entries) => [.. entries.OrderBy(entry => entry.ProbedIn)];

    private IEnumerable<Entry> DueLinks(int nodes, IEnumerable<string> usedHops)
    {
        if (ProbesIdleLinks(nodes))
        {
            return _byHop.Values;
        }

        // An avoided link gets no connections. All nodes together send it as many probes as a small swarm would.
        var idleRounds = nodes / PeersPerRound;
        var used = usedHops.Select(_byHop.GetValueOrDefault).OfType<Entry>();
        return used.Union(_avoided.Where(entry => _round - entry.ProbedIn >= idleRounds));
    }

    private void NoteMiss(Entry entry)
    {
        entry.IsAwaited = false;
        entry.Replies = 0;
        entry.Misses++;
        if (entry.Avoidance == Avoidance.Suspected || entry.Misses >= MissesToSuspect)
        {
            Settle(entry, Avoidance.Suspected);
        }
        else
        {
            _changing.Add(entry);
        }
    }

    private void Settle(Entry entry, Avoidance avoidance)
    {
        entry.Misses = 0;
        entry.Replies = 0;
        _changing.Remove(entry);
        if (entry.Avoidance == avoidance)
        {
            return;
        }

        entry.Avoidance = avoidance;
        if (avoidance == Avoidance.None)
        {
            _avoided.Remove(entry);
        }
        else
        {
            _avoided.Add(entry);
        }

        changed(entry.Link, avoidance);
    }

    private sealed class Entry(PeerLink link)
    {
        public PeerLink Link => link;

        public string Hop { get; } = link.Hop;

        public Avoidance Avoidance { get; set; }

        public bool IsAwaited { get; set; }

        public long ProbedIn { get; set; }

        /// <summary>In a row, since its avoidance was last confirmed.</summary>
        public int Misses { get; set; }

        /// <inheritdoc cref="Misses"/>
        public int Replies { get; set; }
    }
}
