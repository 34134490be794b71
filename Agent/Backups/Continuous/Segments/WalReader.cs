using System.Numerics;
using System.Runtime.InteropServices;

namespace SwarmOrleans.Agent.Backups;

/// <summary>Reads WAL records up to the first that is missing, incomplete or damaged.</summary>
/// <param name="segments">They may grow meanwhile.</param>
/// <param name="layout">Their server's.</param>
/// <param name="position">The start of a record or of a segment.</param>
/// <param name="previous">The start of the record before it; 0 if that is not known.</param>
internal sealed class WalReader(ISegments segments, WalLayout layout, ulong position, ulong previous = 0)
{
    private const int ContinuesRecord = 1;
    private const int ShortPageHeader = 24;
    private const int LongPageHeader = 40;
    private const int ChecksumOffset = 20;

    private readonly byte[] _page = new byte[layout.PageBytes];
    private readonly byte[] _head = new byte[64];
    private ulong _pageStart = ulong.MaxValue;
    private ulong _previous = previous;
    private ulong _at = position;

    /// <summary>Where to go on after the last record that was returned.</summary>
    public ulong Next { get; private set; } = position;

    /// <summary>No unread record ends at or before it. A server may flush only the first pages of one.</summary>
    public ulong Reached { get; private set; } = position;

    private int Flags => BitConverter.ToUInt16(_page, 2);

    private uint ContinuedBytes => BitConverter.ToUInt32(_page, 16);

    private ulong PageEnd => _pageStart + layout.PageBytes;

    /// <summary>Null at the end, after which it must not be called again.</summary>
    public WalRecord? Read()
    {
        while (FindStart())
        {
            var start = _at;
            if (ReadChecksum() is { } checksum)
            {
                return Accept(start, checksum);
            }

            // After a crash, the server leaves the beginning of a record where it is.
            if (_at != _pageStart || (Flags & layout.AbandonFlag) == 0)
            {
                break;
            }
        }

        return null;
    }

    /// <summary>After the end: the page on which the reader has stopped.</summary>
    public ulong LastPage() => _at - (_at % layout.PageBytes);

    /// <summary>After the end: whether a later page has arrived, so that the reader has lacked no bytes.</summary>
    public bool HasLaterPage() => new WalReader(segments, layout, LastPage() + layout.PageBytes).LoadPage();

    private static ulong Align(ulong position) => (position + 7) & ~7UL;

    private static uint Add(uint checksum, ReadOnlySpan<byte> data)
    {
        foreach (var word in MemoryMarshal.Cast<byte, ulong>(data))
        {
            checksum = BitOperations.Crc32C(checksum, word);
        }

        foreach (var rest in data[(data.Length & ~7)..])
        {
            checksum = BitOperations.Crc32C(checksum, rest);
        }

        return checksum;
    }

    private bool LoadPage()
    {
        var start = _at - (_at % layout.PageBytes);
        if (start != _pageStart)
        {
            segments.Read(layout.NameOf(start), layout.OffsetOf(start), _page);
            var isValid = BitConverter.ToUInt16(_page) != 0 && BitConverter.ToUInt64(_page, 8) == start;
            _pageStart = isValid ? start : ulong.MaxValue;
        }

        return start == _pageStart;
    }

    private void SkipPageHeader() => _at += layout.OffsetOf(_at) == 0 ? LongPageHeader : (ulong)ShortPageHeader;

    // A segment may begin with the rest of a record.
    private bool FindStart()
    {
        while (LoadPage())
        {
            if (_at != _pageStart)
            {
                return true;
            }

            SkipPageHeader();
            if ((Flags & ContinuesRecord) != 0)
            {
                _at = Math.Min(Align(_at + ContinuedBytes), PageEnd);
            }
        }

        return false;
    }

    // Moves to the end of the record. Null if it is not all there.
    private uint? ReadChecksum()
    {
        var length = BitConverter.ToUInt32(_page, (int)(_at - _pageStart));
        if (length < WalRecord.HeaderBytes)
        {
            return null;
        }

        var checksum = uint.MaxValue;
        for (long done = 0; done < length;)
        {
            if (_at == PageEnd && !EnterNextPage(length - done))
            {
                return null;
            }

            var part = _page.AsSpan((int)(_at - _pageStart), (int)Math.Min(length - done, (long)(PageEnd - _at)));
            if (done < _head.Length)
            {
                part[..Math.Min(part.Length, _head.Length - (int)done)].CopyTo(_head.AsSpan((int)done));
            }

            checksum = Add(checksum, part[(int)Math.Clamp(WalRecord.HeaderBytes - done, 0, part.Length)..]);
            done += part.Length;
            _at += (ulong)part.Length;
        }

        return ~Add(checksum, _head.AsSpan(0, ChecksumOffset));
    }

    private bool EnterNextPage(long remaining)
    {
        Reached = _at;
        if (!LoadPage() || (Flags & ContinuesRecord) == 0 || ContinuedBytes != remaining)
        {
            return false;
        }

        SkipPageHeader();
        return true;
    }

    private WalRecord? Accept(ulong start, uint checksum)
    {
        var follows = _previous == 0 || BitConverter.ToUInt64(_head, 8) == _previous;
        if (!follows || BitConverter.ToUInt32(_head, ChecksumOffset) != checksum)
        {
            return null;
        }

        var record = WalRecord.Of(start, Align(_at), _head);
        _at = record.EndsSegment ? layout.SegmentOf(record.End - 1) + layout.SegmentBytes : record.End;
        _previous = start;
        Next = _at;
        Reached = _at;
        return record;
    }
}
