using Google.Protobuf.WellKnownTypes;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.Agent.Backups;

/// <summary>
/// The WAL of one chain on its receiver's node. It only grows, by whole records of a connection that has repeated its
/// last bytes (BAK-91). Not safe for concurrent use; after an exception, it must be opened again.
/// </summary>
internal sealed class WalSpool(ISpoolFiles files)
{
    // Until a pass ends, its WAL is on the disk twice.
    private const ulong PassBytes = 32 << 20;

    private SpoolJournal _journal = files.Journal ?? new SpoolJournal();
    private ulong _reached;

    // The page on which the last pass has stopped although later ones had arrived; 0 for none.
    private ulong _stuckAt;

    private WalSpan Span => _journal.Span;

    private WalLayout Layout => new(Span.Server);

    private ulong LastSegment => Layout.SegmentOf(Math.Max(Span.LastRecord, Span.Start));

    /// <summary>The end of a chain is never outdated, so that a cluster state from a backup can order it.</summary>
    public bool IsOutdated(WalCommand command) =>
        command.Verb is WalCommand.Types.Verb.Fence or WalCommand.Types.Verb.Receive
        && command.Sequence < _journal.Sequence;

    /// <summary>What it has now. A missing segment moves the start past it.</summary>
    /// <param name="flushed">A position of the connected server, to confirm.</param>
    public WalReply Inspect(WalPosition? flushed = null)
    {
        if (_journal.Span is null)
        {
            return new WalReply();
        }

        var wasStuckAt = _stuckAt;
        Absorb();

        // A power cut can leave a hole in what an earlier receiver wrote, so only a connected one counts.
        if (flushed is not null && _stuckAt > 0 && _stuckAt == wasStuckAt && _journal.Seal.Length == 0)
        {
            _journal.Seal = $"the server's WAL cannot be read after {WalLayout.Format(Span.End)}";
            Save();
        }

        var isConfirmed = _journal is { HasJoined: true, Seal: "" } && _reached >= flushed?.Position;
        if (isConfirmed)
        {
            Extend(flushed!.Time);
            Save();
        }

        var layout = Layout;
        var names = files.Kept.Names().ToHashSet();
        var start = Span.End;
        while (start > Span.Start && names.Contains(layout.NameOf(start - 1)))
        {
            start = layout.SegmentOf(start - 1);
        }

        var span = new WalSpan(Span) { Start = start };
        return new WalReply { Span = span, Seal = _journal.Seal, IsConfirmed = isConfirmed };
    }

    /// <summary>What it has now, with the digest by which a later chain can continue an upload.</summary>
    public WalReply InspectForUpload()
    {
        var reply = Inspect();
        if (reply.Span is { Until: not null } span && span.End > span.Start)
        {
            span.Digest = Layout.DigestOf(files.Kept, Math.Max(LastSegment, span.Start), span.End);
        }

        return reply;
    }

    /// <summary>What it has now, and whether that differs from the bytes of a fork.</summary>
    public WalReply Compare(WalFork? fork)
    {
        var reply = Inspect();
        if (fork is not null && reply.Span is { } span && span.Start <= fork.Start && fork.Position <= span.End)
        {
            reply.HasOtherBytes = !Repeats(files.Kept, fork);
        }

        return reply;
    }

    /// <summary>Serves FENCE, SEAL and the start of RECEIVE, once the earlier receiver has stopped.</summary>
    public WalReply Fence(WalCommand command)
    {
        var isSeal = command.Verb == WalCommand.Types.Verb.Seal;
        var isStart = command.Verb == WalCommand.Types.Verb.Receive;
        if (IsOutdated(command))
        {
            return new WalReply { IsOutdated = true };
        }

        if (_journal.Span is null && (!isStart || command.Position == 0))
        {
            return new WalReply();
        }

        if (_journal.Span is null)
        {
            var origin = command.Fork?.Position ?? command.Position;
            var start = command.Fork?.Start ?? new WalLayout(command.Server).SegmentOf(origin);
            var span = new WalSpan { ChainId = command.ChainId, Start = start, End = start, Server = command.Server };
            span.Parent = command.Fork;
            _journal = new SpoolJournal { Span = span, Next = start, Origin = origin };
        }

        Absorb();
        _journal.Sequence = Math.Max(_journal.Sequence, command.Sequence);
        if (isSeal && _journal.Seal.Length == 0)
        {
            _journal.Seal = "a restore has taken over from its server";
        }
        else if (isStart && _journal.Seal.Length == 0)
        {
            files.ResetIncoming(Layout.NameOf(LastSegment));
            _journal.HasJoined = false;
            _reached = 0;
            _stuckAt = 0;
            Span.Server = command.Server;
        }

        Save();
        return Inspect();
    }

    /// <summary>Deletes the segments before that of a position. The last one stays, for the next connection.</summary>
    public WalReply Trim(ulong position)
    {
        if (_journal.Span is not null)
        {
            Span.Start = Math.Clamp(Layout.SegmentOf(position), Span.Start, LastSegment);
            Save();
            DeleteBefore(files.Kept, Span.Start);
        }

        return Inspect();
    }

    // Adds the whole records that have arrived.
    private void Absorb()
    {
        var hasMore = _journal is { Span: not null, Seal: "" } && (_journal.HasJoined || TryJoin());
        while (hasMore)
        {
            hasMore = AbsorbPass();
        }
    }

    // A server that was rolled back keeps its system identifier and timeline, and writes other WAL at the same places.
    private bool TryJoin()
    {
        var fork = Span.LastRecord == 0 ? Span.Parent : null;
        var end = fork?.Position ?? Span.End;
        var reader = new WalReader(files.Incoming, Layout, LastSegment);
        var hasMore = true;
        while (hasMore && reader.Reached < end)
        {
            hasMore = reader.Read() is not null;
        }

        if (reader.Reached < end)
        {
            NoteStop(reader);
            return false;
        }

        _journal.HasJoined = fork is null
            ? Layout.AreEqual(files.Kept, files.Incoming, LastSegment, end)
            : fork.Digest.IsEmpty || Repeats(files.Incoming, fork);
        _journal.Seal = _journal.HasJoined ? "" : "the server's WAL differs from what it had sent before";
        Save();
        return _journal.HasJoined;
    }

    private bool AbsorbPass()
    {
        var layout = Layout;
        var first = _journal.Next;
        var copied = first;
        var reader = new WalReader(files.Incoming, layout, first, Span.LastRecord);
        DateTimeOffset? lastCommit = null;
        while (_journal.Next - first < PassBytes && reader.Read() is { } record)
        {
            if (record.Barrier is not null && record.End > _journal.Origin)
            {
                _journal.Seal = record.Barrier;
                break;
            }

            Span.LastRecord = record.Start;
            Span.End = record.End;
            _journal.Next = reader.Next;
            lastCommit = record.CommitTime ?? lastCommit;
            if (record.EndsSegment)
            {
                layout.Copy(files.Incoming, files.Kept, copied, record.End);
                copied = reader.Next;
            }
        }

        if (lastCommit is { } time)
        {
            Span.LastCommit = time.ToTimestamp();
            Extend(time.AddMicroseconds(1).ToTimestamp());
        }

        if (_journal.Next > first || _journal.Seal.Length > 0)
        {
            layout.Copy(files.Incoming, files.Kept, copied, Span.End);
            files.Kept.Flush();
            Save();
            DeleteBefore(files.Incoming, LastSegment);
        }

        _reached = reader.Reached;
        NoteStop(reader);
        return _journal.Next - first >= PassBytes;
    }

    private void NoteStop(WalReader reader) => _stuckAt = reader.HasLaterPage() ? reader.LastPage() : 0;

    private bool Repeats(ISegments segments, WalFork fork) =>
        Layout.DigestOf(segments, fork.Start, fork.Position) == fork.Digest;

    private void Extend(Timestamp time)
    {
        if (Span.Until is null || Span.Until < time)
        {
            Span.Until = time;
        }
    }

    private void DeleteBefore(ISegments segments, ulong position)
    {
        var layout = Layout;
        foreach (var name in segments.Names().Where(name => layout.StartOf(name) < position))
        {
            segments.Delete(name);
        }
    }

    private void Save() => files.Journal = _journal.Clone();
}
