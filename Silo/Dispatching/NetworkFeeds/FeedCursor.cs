using SwarmOrleans.Contracts;

namespace SwarmOrleans.Silo.Dispatching.NetworkFeeds;

/// <summary>All that a manager keeps of the network items sent to one agent: a position in each feed.</summary>
/// <param name="changed">Wakes the agent's assignment stream.</param>
internal sealed class FeedCursor(AsyncSignal changed)
{
    private readonly Dictionary<NetworkFeed, long> _positions = [];

    /// <summary>The feeds that it reads, ordered by network ID; the global one is the first.</summary>
    public IReadOnlyList<NetworkFeed> Feeds { get; private set; } = [];

    /// <summary>False if it has fallen so far behind that the agent must get everything again.</summary>
    public bool CanAdvance => _positions.All(p => p.Key.HasChangesSince(p.Value));

    /// <summary>Wakes the stream if it has not read the feed to its end.</summary>
    public void WakeFor(NetworkFeed feed)
    {
        if (_positions.TryGetValue(feed, out var position) && position < feed.Position)
        {
            changed.Set();
        }
    }

    /// <summary>Starts where the agent's last stream has ended, if the feeds still have all changes since.</summary>
    /// <param name="feeds">The feeds that the agent is to read now.</param>
    /// <param name="offered">The agent's positions.</param>
    public bool TryResume(IReadOnlyList<NetworkFeed> feeds, IEnumerable<NetworkPosition> offered)
    {
        var byNetwork = feeds.ToDictionary(feed => feed.NetworkId);
        foreach (var name in offered)
        {
            if (!byNetwork.Remove(name.NetworkId, out var feed) || feed.PositionOf(name.Digest) is not { } position)
            {
                _positions.Clear();
                return false;
            }

            _positions.Add(feed, position);
        }

        return _positions.Count > 0;
    }

    /// <summary>Moves to the end of these feeds and leaves all others.</summary>
    /// <returns>The changes for the agent.</returns>
    public List<FeedEntry> Advance(IReadOnlyList<NetworkFeed> feeds)
    {
        var changes = new List<FeedEntry>();
        var seen = new HashSet<NetworkKey>();
        foreach (var feed in _positions.Keys.Union(feeds))
        {
            foreach (var entry in UnreadOf(feed, feeds))
            {
                // Nodes are in the global feed alone.
                if (entry.Key.Kind == ObjectKind.Node)
                {
                    changes.Add(entry);
                }
                else if (seen.Add(entry.Key))
                {
                    changes.Add(Combined(entry, feeds));
                }
            }
        }

        Feeds = feeds;
        _positions.Clear();
        foreach (var feed in feeds)
        {
            _positions.Add(feed, feed.Position);
        }

        return changes;
    }

    private static FeedEntry Combined(FeedEntry changed, IReadOnlyList<NetworkFeed> feeds)
    {
        var key = changed.Key;
        FeedEntry? combined = null;
        for (var i = 1; i < feeds.Count; i++)
        {
            if (feeds[i].Find(key) is { } entry)
            {
                combined = combined is null ? entry : new(key, FeedContents.Merge(combined.Item!, entry.Item!));
            }
        }

        // The item of a shared network includes that of the routing mesh.
        return combined ?? feeds[0].Find(key) ?? (changed.Item is null ? changed : new FeedEntry(key, null));
    }

    private IEnumerable<FeedEntry> UnreadOf(NetworkFeed feed, IReadOnlyList<NetworkFeed> kept)
    {
        if (!_positions.TryGetValue(feed, out var position))
        {
            return feed.Items();
        }

        return kept.Contains(feed) ? feed.ChangesSince(position) : feed.ChangesSince(position).Concat(feed.Items());
    }
}
