using System.Buffers.Binary;
using Google.Protobuf;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.Silo.Dispatching.NetworkFeeds;

/// <summary>
/// The items of one network, in the order of their last change. A reader keeps only a position in that order.
/// Not thread-safe.
/// </summary>
/// <param name="networkId">The network, or <see cref="FeedContents.Global"/>.</param>
internal sealed class NetworkFeed(string networkId)
{
    /// <summary>This many removals are kept, or as many as there are items if that is more.</summary>
    public const int MinRemovals = 1024;

    /// <summary>An agent can resume if it has missed fewer changes.</summary>
    public const int MaxDigests = 4096;

    private const int DigestSize = 16;

    private readonly Dictionary<NetworkKey, LinkedListNode<Change>> _byKey = [];
    private readonly LinkedList<Change> _order = [];
    private readonly LinkedList<NetworkKey> _removals = [];
    private readonly Dictionary<UInt128, long> _positions = [];
    private readonly Queue<(UInt128 Digest, long Position)> _digests = [];

    // The sum of the items' hashes, which does not depend on the order of changes.
    private UInt128 _digest;
    private long _oldestPosition;
    private NetworkPosition? _name;

    public string NetworkId => networkId;

    /// <summary>The number of changes so far.</summary>
    public long Position { get; private set; }

    /// <summary>The current position as agents keep it.</summary>
    public NetworkPosition Name => _name ??= new NetworkPosition { NetworkId = networkId, Digest = Encode(_digest) };

    /// <summary>The keys of items and of recent removals.</summary>
    public IReadOnlyCollection<NetworkKey> Keys => _byKey.Keys;

    /// <summary>Null if the feed has no such item.</summary>
    public FeedEntry? Find(NetworkKey key)
    {
        var entry = _byKey.GetValueOrDefault(key)?.Value.Entry;
        return entry?.Item is null ? null : entry;
    }

    /// <summary>Replaces an item, or removes it for null.</summary>
    /// <returns>False if that changes nothing.</returns>
    public bool Set(NetworkKey key, NetworkItem? item)
    {
        if (Equals(Find(key)?.Item, item))
        {
            return false;
        }

        // The state that is left behind, so that the state of a new feed is among them too.
        RememberDigest();
        Forget(key);

        var entry = new FeedEntry(key, item);
        Position++;
        _byKey[key] = _order.AddLast(new Change(entry, Position, item is null ? _removals.AddLast(key) : null));
        _digest += entry.Hash();
        _name = null;
        DropOldRemovals();
        return true;
    }

    /// <summary>
    /// The recent position at which the feed had the content with this digest; null if there is none.
    /// </summary>
    public long? PositionOf(ByteString digest)
    {
        if (digest.Length != DigestSize)
        {
            return null;
        }

        var wanted = BinaryPrimitives.ReadUInt128LittleEndian(digest.Span);
        if (wanted == _digest)
        {
            return Position;
        }

        return _positions.TryGetValue(wanted, out var position) && HasChangesSince(position) ? position : null;
    }

    /// <summary>False if removals after the position have been dropped.</summary>
    public bool HasChangesSince(long position) => position >= _oldestPosition;

    /// <summary>The last change of each key that has changed after the position, oldest first.</summary>
    public IEnumerable<FeedEntry> ChangesSince(long position)
    {
        LinkedListNode<Change>? first = null;
        for (var node = _order.Last; node is not null && node.Value.Position > position; node = node.Previous)
        {
            first = node;
        }

        for (var node = first; node is not null; node = node.Next)
        {
            yield return node.Value.Entry;
        }
    }

    public IEnumerable<FeedEntry> Items()
    {
        foreach (var change in _order)
        {
            if (change.Removal is null)
            {
                yield return change.Entry;
            }
        }
    }

    private static ByteString Encode(UInt128 digest)
    {
        Span<byte> bytes = stackalloc byte[DigestSize];
        BinaryPrimitives.WriteUInt128LittleEndian(bytes, digest);
        return ByteString.CopyFrom(bytes);
    }

    private void Forget(NetworkKey key)
    {
        if (!_byKey.Remove(key, out var node))
        {
            return;
        }

        _order.Remove(node);
        _digest -= node.Value.Entry.Hash();
        if (node.Value.Removal is { } removal)
        {
            _removals.Remove(removal);
        }
    }

    private void DropOldRemovals()
    {
        while (_removals.Count > Math.Max(MinRemovals, _byKey.Count - _removals.Count))
        {
            var key = _removals.First!.Value;
            _oldestPosition = _byKey[key].Value.Position;
            Forget(key);
        }
    }

    private void RememberDigest()
    {
        _positions[_digest] = Position;
        _digests.Enqueue((_digest, Position));
        if (_digests.Count > MaxDigests)
        {
            var (digest, position) = _digests.Dequeue();
            if (_positions[digest] == position)
            {
                _positions.Remove(digest);
            }
        }
    }

    private readonly record struct Change(FeedEntry Entry, long Position, LinkedListNode<NetworkKey>? Removal);
}
