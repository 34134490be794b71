using System.Diagnostics;
using System.Net;
using DotNext.IO.Log;
using DotNext.Net.Cluster;
using DotNext.Net.Cluster.Consensus.Raft;
using DotNext.Net.Cluster.Consensus.Raft.StateMachine;
using SwarmOrleans.Contracts;
using SwarmOrleans.Raft.Elections;
using SwarmOrleans.Raft.Engine;
using NotLeaderException = SwarmOrleans.Store.Log.NotLeaderException;

namespace SwarmOrleans.Raft.Journaling;

/// <summary>
/// The engine's log as it must be: an entry is on stable storage before it counts. As shipped, a follower acknowledges from memory, so that an acknowledged
/// write could vanish from a majority, and every entry costs four flushes of four files. Of the base only term and vote are used, whose file is written
/// through; entries live in a <see cref="Journal"/> and, since the last snapshot, in memory.
/// </summary>
internal sealed class JournaledLog : WriteAheadLog, IPersistentState, IAuditTrail<IRaftLogEntry>, IAuditTrail
{
    private readonly ReplicaStateMachine _machine;
    private readonly Journal _journal;
    private readonly EntryWindow _entries;
    private readonly RequestSizeLimit _bound;
    private readonly LogApplier _applier;
    private readonly TaskCompletionSource _failed = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private long _verified;
    private long _lateSince;

    /// <param name="options">Where term and vote are.</param>
    /// <param name="machine">What entries are applied to; holds the snapshot that the log begins after.</param>
    /// <param name="journal">The journal, opened.</param>
    /// <param name="entries">What it holds after the snapshot.</param>
    /// <param name="committedIndex">Up to where it is known to be committed.</param>
    public JournaledLog(Options options, ReplicaStateMachine machine, Journal journal, List<JournalEntry> entries, long committedIndex)
        : base(options, new EmptyStateMachine())
    {
        (_machine, _journal, _bound) = (machine, journal, new RequestSizeLimit(Timeout.InfiniteTimeSpan));
        var snapshot = machine.Snapshot;
        EntryParts.DropOpen(entries);
        _entries = new EntryWindow(snapshot?.Index ?? 0, snapshot?.Term ?? 0, entries);
        _verified = _entries.LastIndex;
        _applier = new LogApplier(machine, journal, _entries, Math.Min(committedIndex, _entries.LastIndex), Fail);
    }

    /// <summary>Asks a member that did not answer a request in time for its term; null when it does not answer that either.</summary>
    public Func<EndPoint, CancellationToken, Task<GetTermResponse?>> AskTerm { get; init; } =
        (_, _) => Task.FromResult<GetTermResponse?>(null);

    /// <summary>
    /// How long a leader waits for a disk: for its own, then the round goes on without a commit, which the next one tries again; for another member's, then that
    /// is asked for its term.
    /// </summary>
    public TimeSpan DiskTimeout { get; init; } = Timeout.InfiniteTimeSpan;

    /// <summary>How long an answer should take at most; longer requests are followed by smaller ones.</summary>
    public TimeSpan TargetRequestLatency
    {
        get;
        init
        {
            field = value;
            _bound = new RequestSizeLimit(value);
        }
    }

    /// <summary>Called when a member has taken in a part of what it lacks: it waits for the next one.</summary>
    public Action Continue { get; set; } = () => { };

    /// <summary>Called for each request with a leader's entries.</summary>
    public Action Appending { get; set; } = () => { };

    /// <summary>Called when this member has stored its vote for itself. The engine waits for it.</summary>
    public Func<Candidacy, CancellationToken, Task> Standing { get; set; } = (_, _) => Task.CompletedTask;

    /// <summary>For how long entries that a majority has have not been committed because this member's disk did not take them.</summary>
    public TimeSpan DiskDelay => Interlocked.Read(ref _lateSince) is > 0 and var since ? Stopwatch.GetElapsedTime(since) : TimeSpan.Zero;

    /// <summary>Fails with the cause when entries cannot be stored or applied any more: the process must end.</summary>
    public Task Failed => _failed.Task;

    /// <summary>Index of the last entry applied.</summary>
    public long AppliedIndex => _applier.Applied.Value;

    /// <summary>The place of the last entry, by which Raft compares logs.</summary>
    public (long Term, long Index) LastEntry => _entries.Last;

    /// <summary>Index of the last entry known to be committed.</summary>
    public long CommittedIndex => _applier.Committed.Value;

    private SlowFollowerProbe Late => field ??= new SlowFollowerProbe(ProbeAsync, DiskTimeout);

    bool IAuditTrail.IsLogEntryLengthAlwaysPresented => true;

    long IAuditTrail.LastEntryIndex => _entries.LastIndex;

    // The engine's lock keeps other votes out between the two writes.
    async ValueTask<long> IPersistentState.IncrementTermAsync(ClusterMemberId member, CancellationToken token)
    {
        IPersistentState state = this;
        var term = state.Term + 1;
        await state.UpdateTermAsync(term, resetLastVote: true, token);
        await state.UpdateVotedForAsync(member, token);
        var last = _entries.LastIndex;
        await Standing(new Candidacy(term, last, _entries.TermOf(last)), token);
        return term;
    }

    long IAuditTrail.LastCommittedEntryIndex => _applier.Committed.Value;

    /// <summary>Ends the log with a cause that lies outside of it.</summary>
    public void Fail(Exception cause) => _failed.TrySetException(cause);

    /// <summary>Waits until the entry of that index is applied.</summary>
    /// <exception cref="NotLeaderException">This member has stopped: another one can answer.</exception>
    public async ValueTask WaitUntilAppliedAsync(long index, CancellationToken cancellationToken)
    {
        try
        {
            await _applier.Applied.WaitAsync(index, cancellationToken).ConfigureAwait(false);
        }
        catch (InvalidOperationException e)
        {
            throw new NotLeaderException(e.Message, e);
        }
    }

    /// <summary>
    /// Puts all that is applied into a new snapshot, and takes everything older from disk and memory: what was written with an old key is gone then.
    /// </summary>
    /// <exception cref="IOException">The snapshot could not be written; nothing is lost.</exception>
    public Task CompactAsync(CancellationToken cancellationToken) => _applier.CompactAsync(cancellationToken);

    /// <summary>Returns when the entries appended so far are on stable storage.</summary>
    public Task FlushQueuedAsync(CancellationToken cancellationToken) =>
        FlushAsync(_entries.LastTicket, cancellationToken).AsTask();

    /// <inheritdoc cref="Journal.IsShortOfSpace"/>
    public bool IsShortOfSpace => _journal.IsShortOfSpace;

    /// <inheritdoc cref="Journal.RunOnDiskThreadAsync"/>
    public Task RunOnDiskThreadAsync(Action write) => _journal.RunOnDiskThreadAsync(write);

    /// <summary>Replays what is known to be committed.</summary>
    public override async Task InitializeAsync(CancellationToken token = default)
    {
        await base.InitializeAsync(token).ConfigureAwait(false);
        await _applier.Applied.WaitAsync(_applier.Committed.Value, token).ConfigureAwait(false);
    }

    Task IAuditTrail.InitializeAsync(CancellationToken token) => InitializeAsync(token);

    ValueTask IAuditTrail.WaitForApplyAsync(CancellationToken token) => _applier.Applied.WaitAsync(_applier.Applied.Value + 1, token);

    ValueTask IAuditTrail.WaitForApplyAsync(long index, CancellationToken token) => _applier.Applied.WaitAsync(index, token);

    /// <summary>The leader's own entry: flushed while it travels to the others; <see cref="IAuditTrail.CommitAsync"/> waits for the flush.</summary>
    async ValueTask<long> IAuditTrail<IRaftLogEntry>.AppendAsync<TEntry>(TEntry entry, CancellationToken token)
    {
        long index, ticket;
        using (await _entries.LockAsync(token).ConfigureAwait(false))
        {
            var whole = await JournalEntry.CopyAsync(entry, _entries.LastIndex + 1, token).ConfigureAwait(false);
            (index, ticket) = (0, 0);
            foreach (var part in EntryParts.Split(whole))
            {
                (index, ticket) = (part.Index, Add(part));
            }

            Volatile.Write(ref _verified, index);
        }

        _ = FlushAsync(ticket, CancellationToken.None).AsTask();
        return index;
    }

    /// <summary>A snapshot from the leader; the engine appends nothing else at a place of its choice.</summary>
    async ValueTask IAuditTrail<IRaftLogEntry>.AppendAsync<TEntry>(TEntry entry, long startIndex, CancellationToken token)
    {
        if (!entry.IsSnapshot)
        {
            throw new NotSupportedException("only a snapshot can be appended at a given index");
        }

        using (await _entries.LockAsync(token).ConfigureAwait(false))
        {
            if (startIndex <= _applier.Committed.Value)
            {
                throw new InvalidOperationException($"the snapshot of entry {startIndex} is not newer than what is committed here");
            }

            var fetched = await _machine.TakeFetchedAsync(entry, token).ConfigureAwait(false);
            await _applier.InstallAsync(fetched, startIndex, entry.Term, token).ConfigureAwait(false);
            Volatile.Write(ref _verified, startIndex);
        }
    }

    /// <summary>A follower's entries: on stable storage when this returns, since the answer to the leader is an acknowledgement.</summary>
    async ValueTask IAuditTrail<IRaftLogEntry>.AppendAsync<TEntry>(
        ILogEntryProducer<TEntry> entries, long startIndex, bool skipCommitted, CancellationToken token)
    {
        Appending();
        var index = startIndex;
        using (await _entries.LockAsync(token).ConfigureAwait(false))
        {
            if (startIndex > _entries.LastIndex + 1)
            {
                throw new ArgumentOutOfRangeException(nameof(startIndex), startIndex, $"the log ends at entry {_entries.LastIndex}");
            }

            while (await entries.MoveNextAsync().ConfigureAwait(false))
            {
                var entry = await JournalEntry.CopyAsync(entries.Current, index, token).ConfigureAwait(false);
                if (index > _applier.Committed.Value && _entries.TermOf(index) != entry.Term)
                {
                    // What follows a replaced entry is of an older leader and goes with it.
                    Add(entry);
                }

                index++;
            }

            // Only up to here is it known to be what the leader has.
            Volatile.Write(ref _verified, index - 1);
        }

        await FlushAsync(_entries.LastTicket, token).ConfigureAwait(false);
    }

    async ValueTask<long> IAuditTrail.CommitAsync(long endIndex, CancellationToken token)
    {
        var index = _entries.WholeUpTo(Math.Min(endIndex, Volatile.Read(ref _verified)));
        return await IsStoredAsync(_entries.LastTicket, token).ConfigureAwait(false) ? _applier.Committed.Advance(index) : 0;
    }

    ValueTask<TResult> IAuditTrail<IRaftLogEntry>.ReadAsync<TResult>(
        ILogEntryConsumer<IRaftLogEntry, TResult> reader, long startIndex, long endIndex, CancellationToken token)
    {
        var replication = typeof(TResult) == typeof(Result<ReplicationStatus>) ? new BoundedReplication<TResult>(reader, _bound, Late, Continue) : null;
        if (startIndex > endIndex)
        {
            return replication?.SendAsync([], isWhole: true, token) ?? reader.ReadAsync<JournalEntry, JournalEntry[]>([], null, token);
        }

        if (_entries.Find(startIndex, endIndex, replication is null ? long.MaxValue : _bound.Bytes) is not { } found)
        {
            var snapshot = _machine.Snapshot ?? throw new InvalidOperationException($"entry {startIndex} is neither in the log nor in a snapshot");
            return replication?.SendSnapshotAsync(snapshot, token) ?? reader.ReadAsync<ISnapshot, ISnapshot[]>([snapshot], snapshot.Index, token);
        }

        return replication?.SendAsync(found, isWhole: found.Length == endIndex - startIndex + 1, token)
            ?? reader.ReadAsync<JournalEntry, JournalEntry[]>(found, null, token);
    }

    // The last entry is of the term that this member leads in, also while it is about to follow somebody else.
    private async Task<FollowerStatus> ProbeAsync(EndPoint member, CancellationToken token)
    {
        var term = _entries.TermOf(_entries.LastIndex);
        var answer = await AskTerm(member, token).ConfigureAwait(false);
        if (answer is null || answer.Term > term)
        {
            return FollowerStatus.Lost;
        }

        return answer.Withdrawn ? FollowerStatus.Withdrawn : FollowerStatus.Following;
    }

    /// <inheritdoc />
    protected override async ValueTask DisposeAsyncCore()
    {
        await _applier.DisposeAsync().ConfigureAwait(false);
        await base.DisposeAsyncCore().ConfigureAwait(false);
        await _journal.DisposeAsync().ConfigureAwait(false);
    }

    private long Add(JournalEntry entry)
    {
        _entries.Set(entry);
        return _entries.LastTicket = _journal.Add(entry);
    }

    private async ValueTask<bool> IsStoredAsync(long ticket, CancellationToken token)
    {
        if (!_journal.IsFlushed(ticket))
        {
            try
            {
                await FlushAsync(ticket, CancellationToken.None).AsTask().WaitAsync(DiskTimeout, token).ConfigureAwait(false);
            }
            catch (TimeoutException)
            {
                Interlocked.CompareExchange(ref _lateSince, Stopwatch.GetTimestamp(), 0);
                return false;
            }
        }

        Interlocked.Exchange(ref _lateSince, 0);
        return true;
    }

    private async ValueTask FlushAsync(long ticket, CancellationToken cancellationToken)
    {
        try
        {
            await _journal.FlushAsync(ticket, cancellationToken).ConfigureAwait(false);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            _failed.TrySetException(e);
            throw;
        }
    }
}
