using System.Buffers;

namespace SwarmOrleans.Raft.Journaling;

/// <summary>
/// Splits a large entry into consecutive parts, so that requests on a slow link neither time out nor block others. The entry is applied when all parts are
/// committed. Parts interrupted by another leader's entry are discarded: they were never acknowledged.
/// </summary>
/// <remarks>A part's command id is the number of parts that follow it, in the first one negative. Whole entries have none.</remarks>
internal static class EntryParts
{
    /// <summary>Bytes of a part; what is longer is split.</summary>
    public const int MaxLength = 64 << 10;

    /// <summary>The entries that stand for one.</summary>
    public static IEnumerable<JournalEntry> Split(JournalEntry entry)
    {
        if (entry.Payload.Length <= MaxLength || entry.CommandId is not null || entry.IsConfiguration)
        {
            yield return entry;
            yield break;
        }

        var last = (entry.Payload.Length - 1) / MaxLength;
        for (var i = 0; i <= last; i++)
        {
            var start = i * MaxLength;
            var payload = entry.Payload.Slice(start, Math.Min(MaxLength, entry.Payload.Length - start));
            yield return new JournalEntry(entry.Index + i, entry.Term, i == 0 ? -last : last - i, false, payload);
        }
    }

    /// <summary>True for a part that others must follow.</summary>
    public static bool IsOpen(JournalEntry entry) => entry.CommandId is not null and not 0;

    /// <summary>True when the parts from the first to <paramref name="before"/> go on with <paramref name="entry"/>.</summary>
    public static bool GoesOn(JournalEntry before, JournalEntry entry) =>
        IsOpen(before) && entry.Term == before.Term && entry.CommandId == Math.Abs(before.CommandId!.Value) - 1;

    /// <summary>What the parts hold together; nothing when some are missing.</summary>
    public static ReadOnlySequence<byte> Join(IReadOnlyList<JournalEntry> parts)
    {
        if (parts is [{ CommandId: null } whole])
        {
            return new ReadOnlySequence<byte>(whole.Payload);
        }

        if (parts[0].CommandId != 1 - parts.Count)
        {
            return default;
        }

        var first = new Segment(parts[0].Payload, null);
        var last = parts.Skip(1).Aggregate(first, (before, part) => new Segment(part.Payload, before));
        return new ReadOnlySequence<byte>(first, 0, last, last.Memory.Length);
    }

    /// <summary>Takes the last parts out of a log that ends before the rest of them: nobody can complete them.</summary>
    public static void DropOpen(List<JournalEntry> entries)
    {
        while (entries is [.., var last] && IsOpen(last))
        {
            entries.RemoveAt(entries.Count - 1);
        }
    }

    private sealed class Segment : ReadOnlySequenceSegment<byte>
    {
        public Segment(ReadOnlyMemory<byte> memory, Segment? before)
        {
            Memory = memory;
            if (before is not null)
            {
                before.Next = this;
                RunningIndex = before.RunningIndex + before.Memory.Length;
            }
        }
    }
}
