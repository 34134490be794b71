namespace SwarmOrleans.Silo.Dispatching.NetworkFeeds;

/// <summary>
/// The cursors of one feed. After a change they are woken in a round, a batch at a time. Not thread-safe.
/// </summary>
internal sealed class FeedReaders(NetworkFeed feed)
{
    public const int BatchSize = 100;

    /// <summary>
    /// For a round that follows another without a pause, so that constant change cannot saturate a manager.
    /// </summary>
    public const int SustainedBatchSize = 25;

    private readonly Queue<FeedCursor> _round = [];
    private long _roundPosition = feed.Position;
    private int _batchSize = BatchSize;

    public NetworkFeed Feed => feed;

    public HashSet<FeedCursor> Cursors { get; } = [];

    /// <summary>Its place among the feeds without cursors; null while it has some.</summary>
    public LinkedListNode<(string NetworkId, long Since)>? Unread { get; set; }

    /// <summary>Wakes the next batch.</summary>
    /// <returns>True if all cursors have been woken for the last change.</returns>
    public bool WakeBatch()
    {
        if (_round.Count == 0)
        {
            _roundPosition = feed.Position;
            foreach (var cursor in Cursors)
            {
                _round.Enqueue(cursor);
            }
        }

        for (var i = 0; i < _batchSize && _round.TryDequeue(out var next); i++)
        {
            next.WakeFor(feed);
        }

        if (_round.Count > 0)
        {
            return false;
        }

        var isDone = _roundPosition == feed.Position;
        _batchSize = isDone ? BatchSize : SustainedBatchSize;
        return isDone;
    }
}
