using System.Numerics;

namespace SwarmOrleans.Store.Tables;

/// <content>Maps of many entries at once.</content>
internal sealed partial class PersistentMap<TValue>
{
    /// <summary>
    /// The map of these entries, whose keys differ. It is what adding them one by one would lead to, without the garbage of as many changes and
    /// without old nodes that refer to new ones, which the collector has to look through again and again.
    /// </summary>
    public static PersistentMap<TValue> Of(IReadOnlyCollection<KeyValuePair<string, TValue>> entries)
    {
        if (entries.Count == 0)
        {
            return Empty;
        }

        var leaves = new Leaf[entries.Count];
        var next = 0;
        foreach (var (key, value) in entries)
        {
            leaves[next++] = new Leaf(KeyHash.Of(key), key, value);
        }

        return new PersistentMap<TValue>(Gather(leaves, new Leaf[leaves.Length], 0), leaves.Length);
    }

    // Sorts the leaves by their places under a branch and makes it; the spare room is as long as they are.
    private static Branch Gather(Span<Leaf> leaves, Span<Leaf> spare, int shift)
    {
        if (shift > MaxShift)
        {
            leaves.Sort((a, b) => string.CompareOrdinal(a.Key, b.Key));
            return new Branch(0, [.. leaves], null);
        }

        Span<int> ends = stackalloc int[Mask + 1];
        ends.Clear();
        foreach (var leaf in leaves)
        {
            ends[(int)((leaf.Hash >> shift) & Mask)]++;
        }

        uint bitmap = 0;
        for (int i = 0, end = 0; i <= Mask; i++)
        {
            bitmap |= ends[i] == 0 ? 0 : 1u << i;
            (ends[i], end) = (end, end + ends[i]);
        }

        foreach (var leaf in leaves)
        {
            spare[ends[(int)((leaf.Hash >> shift) & Mask)]++] = leaf;
        }

        var slots = new object[BitOperations.PopCount(bitmap)];
        for (int i = 0, slot = 0, begin = 0; i <= Mask; begin = ends[i++])
        {
            var count = ends[i] - begin;
            if (count > 0)
            {
                slots[slot++] = count == 1 ? spare[begin] : Gather(spare.Slice(begin, count), leaves.Slice(begin, count), shift + Bits);
            }
        }

        return new Branch(bitmap, slots, null);
    }
}
