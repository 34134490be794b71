using Google.Protobuf;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.Store;

/// <summary>
/// How large a user's change may be. It is far above what users bring (a config has 1 MB at most, two hundred services with long specs a few), and
/// small enough for other changes not to wait long behind it on a slow link.
/// </summary>
public static class TransactionLimit
{
    /// <summary>Bytes that the objects of one transaction may take together.</summary>
    public const int MaxBytes = 8 << 20;

    /// <summary>What the user brings: a service's previous spec is the cluster's own copy, and may be of a time without a limit.</summary>
    public static long LengthOf(StoreTransaction transaction)
    {
        return transaction.Writes.Sum(w => w.Item is IMessage item and not ReleaseSpecs
            ? item.CalculateSize() - ((w.Item as Service)?.PreviousSpec?.CalculateSize() ?? 0L)
            : 0);
    }
}
