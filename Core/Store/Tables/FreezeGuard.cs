using System.Runtime.CompilerServices;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.Store.Tables;

/// <summary>
/// Detects mutation of a stored object: its content is hashed when it is stored and compared when it is replaced. Enabled by a runtime switch,
/// which Directory.Build.targets sets for Debug builds and for test projects in every configuration.
/// </summary>
internal static class FreezeGuard
{
    private static readonly ConditionalWeakTable<IStoreObject, StrongBox<int>> Seals = [];
    private static readonly bool IsEnabled = AppContext.TryGetSwitch("SwarmOrleans.Store.VerifyFrozen", out var isSet) && isSet;

    /// <summary>Remembers what <paramref name="item"/> contains now, unless it is packed.</summary>
    public static void Seal(StoredObject item)
    {
        if (IsEnabled && item is { IsNone: false, Packed: null })
        {
            Seal(item.Open()!);
        }
    }

    /// <summary>Remembers what <paramref name="item"/> contains now.</summary>
    public static void Seal(IStoreObject item)
    {
        if (IsEnabled)
        {
            Seals.AddOrUpdate(item, new StrongBox<int>(item.GetHashCode()));
        }
    }

    /// <summary>Compares with what was remembered.</summary>
    /// <exception cref="InvalidOperationException">The object was changed while it was in the store.</exception>
    public static void Verify(StoredObject stored)
    {
        if (IsEnabled && stored is { IsNone: false, Packed: null } && stored.Open() is { } item && Seals.TryGetValue(item, out var seal) && seal.Value != item.GetHashCode())
        {
            throw new InvalidOperationException($"{item.Kind} {item.Id} was changed while it was in the store: objects taken from a view must be cloned first");
        }
    }

    /// <summary>Compares everything in <paramref name="tables"/>.</summary>
    /// <exception cref="InvalidOperationException">An object was changed while it was in the store.</exception>
    public static void Verify(TableSet tables)
    {
        for (var kind = 0; kind < TableSet.Kinds; kind++)
        {
            foreach (var (_, item) in tables.Objects((ObjectKind)kind))
            {
                Verify(item);
            }
        }
    }
}
