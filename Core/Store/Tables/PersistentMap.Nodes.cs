namespace SwarmOrleans.Store.Tables;

/// <content>What the trie consists of.</content>
internal sealed partial class PersistentMap<TValue>
{
    private static uint Clear(uint bitmap, int index)
    {
        var rest = bitmap;
        for (var i = 0; i < index; i++)
        {
            rest &= rest - 1;
        }

        return bitmap & ~(rest & (~rest + 1));
    }

    private static object[] InsertAt(object[] slots, int index, object slot)
    {
        var copy = new object[slots.Length + 1];
        Array.Copy(slots, copy, index);
        copy[index] = slot;
        Array.Copy(slots, index, copy, index + 1, slots.Length - index);
        return copy;
    }

    private static object[] RemoveAt(object[] slots, int index)
    {
        var copy = new object[slots.Length - 1];
        Array.Copy(slots, copy, index);
        Array.Copy(slots, index + 1, copy, index, copy.Length - index);
        return copy;
    }

    private sealed class Branch(uint bitmap, object[] slots, object? owner)
    {
        public static readonly Branch Empty = new(0, [], null);

        private readonly object? _owner = owner;

        public uint Bitmap { get; private set; } = bitmap;

        public object[] Slots { get; private set; } = slots;

        /// <summary>This branch with other slots, which must be new.</summary>
        public Branch With(uint bitmap, object[] slots, object? owner)
        {
            if (owner is null || owner != _owner)
            {
                return new Branch(bitmap, slots, owner);
            }

            (Bitmap, Slots) = (bitmap, slots);
            return this;
        }

        /// <summary>This branch with one slot replaced.</summary>
        public Branch WithSlot(int index, object slot, object? owner)
        {
            if (owner is not null && owner == _owner)
            {
                Slots[index] = slot;
                return this;
            }

            var copy = (object[])Slots.Clone();
            copy[index] = slot;
            return new Branch(Bitmap, copy, owner);
        }
    }

    private sealed class Leaf(ulong hash, string key, TValue value)
    {
        public readonly ulong Hash = hash;
        public readonly string Key = key;
        public readonly TValue Value = value;
    }
}
