using System.Buffers.Binary;
using System.Security.Cryptography;
using Google.Protobuf;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.Silo.Dispatching.NetworkFeeds;

/// <summary>
/// The update or removal of one network item. It is immutable, and shared by all assignment streams.
/// </summary>
internal sealed class FeedEntry
{
    /// <param name="key">The object that the item describes.</param>
    /// <param name="item">The item; null for a removal.</param>
    public FeedEntry(NetworkKey key, NetworkItem? item)
    {
        Key = key;
        Item = item;
        Change = new AssignmentChange { Assignment = new Assignment { NetworkItem = item ?? NameOf(key) } };
        if (item is null)
        {
            Change.Action = AssignmentChange.Types.AssignmentAction.Remove;
        }

        Encoded = new AssignmentsMessage { Changes = { Change } }.ToByteArray();
    }

    public NetworkKey Key { get; }

    /// <summary>Null for a removal.</summary>
    public NetworkItem? Item { get; }

    public AssignmentChange Change { get; }

    /// <summary>
    /// A message with this change alone. In protobuf, a concatenation of such messages has them all.
    /// </summary>
    public byte[] Encoded { get; }

    /// <summary>Its term in the digest of a feed; zero for a removal.</summary>
    public UInt128 Hash() => Item is null ? 0 : BinaryPrimitives.ReadUInt128LittleEndian(SHA256.HashData(Encoded));

    private static NetworkItem NameOf(NetworkKey key) => key.Kind switch
    {
        ObjectKind.Node => new NetworkItem { Node = new NetworkNode { Id = key.Id } },
        ObjectKind.Service => new NetworkItem { Service = new NetworkService { Id = key.Id } },
        _ => new NetworkItem { Task = new NetworkTask { Id = key.Id } },
    };
}
