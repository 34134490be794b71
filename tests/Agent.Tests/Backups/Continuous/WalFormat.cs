namespace SwarmOrleans.Tests.Unit.Agent.OffsiteBackups;

/// <summary>A record as a server has written it. Its bytes begin at From, and include page headers.</summary>
internal sealed record WrittenRecord(ulong From, ulong Start, ulong Next, byte[] Bytes)
{
    public ulong End => From + (ulong)Bytes.Length;
}

/// <summary>Writes PostgreSQL's WAL with tiny pages and segments. It shares no code with the reader.</summary>
internal static class WalFormat
{
    public const int PageBytes = 128;
    public const int SegmentBytes = 1024;

    /// <summary>What a first record follows. Positions soon need more than 32 bits.</summary>
    public static WrittenRecord Origin { get; } = new(0, 0, (1UL << 32) - (2 * SegmentBytes), []);

    public static ulong SegmentOf(ulong position) => position / SegmentBytes * SegmentBytes;

    public static string NameOf(uint timeline, ulong position) =>
        $"{timeline:X8}{position >> 32:X8}{(position & uint.MaxValue) / SegmentBytes:X8}";

    public static WrittenRecord Commit(WrittenRecord last, DateTimeOffset time, int padding = 0, byte info = 0)
    {
        var microseconds = (time - new DateTimeOffset(2000, 1, 1, 0, 0, 0, TimeSpan.Zero)).Ticks / 10;
        return Record(last, 1, info, [.. BitConverter.GetBytes(microseconds), .. new byte[padding]]);
    }

    public static WrittenRecord Insert(WrittenRecord last, Random random, int maxBytes)
    {
        var data = new byte[random.Next(8, maxBytes)];
        random.NextBytes(data);
        return Record(last, 10, 0, data);
    }

    public static WrittenRecord Switch(WrittenRecord last)
    {
        var record = Record(last, 0, 0x40, []);
        return record with { Next = SegmentOf(record.End + SegmentBytes - 1) };
    }

    /// <summary>The first pages of a record that a crash has cut off, and the record that says so.</summary>
    public static WrittenRecord Abandon(WrittenRecord last, int pages, byte flag = 8)
    {
        var torn = Record(last, 10, 0, new byte[(pages + 1) * PageBytes]);
        var cut = ((torn.Start / PageBytes) + (ulong)pages) * PageBytes;
        var next = Record(last with { Next = cut }, 0, 0xD0, new byte[16]);
        next.Bytes[2] |= flag;
        return next with { From = torn.From, Bytes = [.. torn.Bytes[..(int)(cut - torn.From)], .. next.Bytes] };
    }

    public static WrittenRecord Record(WrittenRecord last, byte manager, byte info, byte[] data)
    {
        byte[] body = data.Length switch
        {
            0 => [],
            < 256 => [255, (byte)data.Length, .. data],
            _ => [254, .. BitConverter.GetBytes(data.Length), .. data],
        };
        var length = BitConverter.GetBytes(24 + body.Length);
        byte[] header = [.. length, 7, 0, 0, 0, .. BitConverter.GetBytes(last.Start), info, manager, 0, 0];
        return Paginate(last.Next, [.. header, .. BitConverter.GetBytes(Checksum([.. body, .. header])), .. body]);
    }

    private static WrittenRecord Paginate(ulong from, byte[] record)
    {
        var bytes = new List<byte>();
        var start = from;
        for (var i = 0; i < record.Length; i++)
        {
            var at = from + (ulong)bytes.Count;
            if (at % PageBytes == 0)
            {
                bytes.AddRange(PageHeader(at, i == 0 ? 0 : record.Length - i));
                start += i == 0 ? (ulong)bytes.Count : 0;
            }

            bytes.Add(record[i]);
        }

        bytes.AddRange(new byte[-bytes.Count & 7]);
        return new WrittenRecord(from, start, from + (ulong)bytes.Count, [.. bytes]);
    }

    private static byte[] PageHeader(ulong at, long remaining)
    {
        var isLong = at % SegmentBytes == 0;
        var flags = (byte)((remaining > 0 ? 1 : 0) | (isLong ? 2 : 0));
        byte[] place = [.. BitConverter.GetBytes(at), .. BitConverter.GetBytes(remaining)];
        return [0x10, 0xD1, flags, 0, 1, 0, 0, 0, .. place, .. new byte[isLong ? 16 : 0]];
    }

    private static uint Checksum(byte[] data)
    {
        var sum = uint.MaxValue;
        foreach (var next in data)
        {
            sum ^= next;
            for (var bit = 0; bit < 8; bit++)
            {
                sum = (sum >> 1) ^ ((sum & 1) * 0x82F63B78);
            }
        }

        return ~sum;
    }
}
