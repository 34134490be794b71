namespace SwarmOrleans.Agent.Backups;

/// <summary>What backups need to know of a WAL record. The format is the same from PostgreSQL 13 to 19.</summary>
internal readonly record struct WalRecord(ulong Start, ulong End)
{
    public const int HeaderBytes = 24;

    private const byte LogManager = 0;
    private const byte TransactionManager = 1;
    private const byte TablespaceManager = 5;
    private const byte HeapManager = 10;
    private const byte FirstCustomManager = 128;
    private const int Switch = 0x40;
    private const int ParameterChange = 0x60;
    private const int CommitPrepared = 0x30;
    private const int InPlace = 0x70;
    private const uint SharedTablespace = 1664;
    private const int WalLevelOffset = 20;
    private const long MaxMicroseconds = 200_000_000_000_000_000;

    private static readonly DateTimeOffset Epoch = new(2000, 1, 1, 0, 0, 0, TimeSpan.Zero);

    /// <summary>Null unless it commits a transaction.</summary>
    public DateTimeOffset? CommitTime { get; private init; }

    /// <summary>The rest of its segment is unused.</summary>
    public bool EndsSegment { get; private init; }

    /// <summary>Only an extension's library can replay it.</summary>
    public bool IsCustom { get; private init; }

    /// <summary>It changes pg_database outside any transaction, as VACUUM and DROP DATABASE do.</summary>
    public bool MarksDatabase { get; private init; }

    /// <summary>Why no earlier base backup can be replayed past it; null if one can.</summary>
    public string? Barrier { get; private init; }

    /// <summary>Interprets the first bytes of a record whose checksum is right.</summary>
    public static WalRecord Of(ulong start, ulong end, ReadOnlySpan<byte> head)
    {
        var operation = head[16] & 0xF0;
        var manager = head[17];
        var record = new WalRecord(start, end) { IsCustom = manager >= FirstCustomManager };
        switch (manager)
        {
            case TransactionManager when (operation & 0x70) is 0 or CommitPrepared:
                var microseconds = Math.Clamp(BitConverter.ToInt64(MainDataOf(head)), 0, MaxMicroseconds);
                return record with { CommitTime = Epoch.AddTicks(microseconds * TimeSpan.TicksPerMicrosecond) };
            case LogManager when operation == Switch:
                return record with { EndsSegment = true };
            case LogManager when operation == ParameterChange && MainDataOf(head)[WalLevelOffset] == 0:
                return record with { Barrier = "the server has run with wal_level=minimal" };
            case TablespaceManager when operation == 0:
                return record with { Barrier = "a tablespace was created" };
            case HeapManager when (operation & InPlace) == InPlace:
                return record with { MarksDatabase = IsOfSharedCatalog(head) };
            default:
                return record;
        }
    }

    // The first block's tablespace follows its header, and the 5 or 7 bytes that describe a page image.
    private static bool IsOfSharedCatalog(ReadOnlySpan<byte> head) =>
        head.Slice(HeaderBytes + 4, 7 + sizeof(uint)).IndexOf(BitConverter.GetBytes(SharedTablespace)) >= 0;

    // For a record without blocks. A replication origin and a top-level transaction may precede the data's length.
    private static ReadOnlySpan<byte> MainDataOf(ReadOnlySpan<byte> head)
    {
        const byte Origin = 253;
        const byte TopLevel = 252;
        const byte ShortLength = 255;
        var at = HeaderBytes;
        at += head[at] == Origin ? 3 : 0;
        at += head[at] == TopLevel ? 5 : 0;
        return head[(at + (head[at] == ShortLength ? 2 : 5))..];
    }
}
