using SwarmOrleans.Raft.Engine;

namespace SwarmOrleans.Raft.Journaling;

/// <summary>Applies committed entries to the replica in order, and compacts the entries that a snapshot covers.</summary>
internal sealed class LogApplier : IAsyncDisposable
{
    private readonly ReplicaStateMachine _machine;
    private readonly Journal _journal;
    private readonly EntryWindow _entries;
    private readonly Action<Exception> _fail;
    private readonly CancellationTokenSource _stop = new();
    private readonly SemaphoreSlim _changingState = new(1);
    private readonly Task _running;
    private long _reclaimed;

    /// <param name="machine">What entries are applied to; holds the snapshot that the log begins after.</param>
    /// <param name="journal">The entries on disk.</param>
    /// <param name="entries">The entries in memory.</param>
    /// <param name="committedIndex">Up to where they are known to be committed.</param>
    /// <param name="fail">Told why an entry cannot be applied; nothing follows it any more.</param>
    public LogApplier(ReplicaStateMachine machine, Journal journal, EntryWindow entries, long committedIndex, Action<Exception> fail)
    {
        (_machine, _journal, _entries, _fail) = (machine, journal, entries, fail);
        Applied = new AsyncProgress(machine.Snapshot?.Index ?? 0);
        Committed = new AsyncProgress(Math.Max(Applied.Value, committedIndex));
        _running = Task.Run(RunAsync);
    }

    /// <summary>Index of the last entry known to be committed.</summary>
    public AsyncProgress Committed { get; }

    /// <summary>Index of the last entry applied. Fails who waits when nothing is applied any more.</summary>
    public AsyncProgress Applied { get; }

    /// <summary>Puts all that is applied into a new snapshot, and takes everything older from disk and memory.</summary>
    /// <exception cref="IOException">The snapshot could not be written; nothing is lost.</exception>
    public async Task CompactAsync(CancellationToken cancellationToken)
    {
        await Applied.WaitAsync(await _journal.CloseFileAsync(cancellationToken).ConfigureAwait(false), cancellationToken).ConfigureAwait(false);
        Task writing;
        long index;
        await _changingState.WaitAsync(cancellationToken).ConfigureAwait(false);
        try
        {
            index = Applied.Value;
            writing = _machine.BeginSnapshot(index, _entries.TermOf(index));
        }
        finally
        {
            _changingState.Release();
        }

        await writing.WaitAsync(cancellationToken).ConfigureAwait(false);
        if (_machine.Snapshot is not { } snapshot || snapshot.Index < index)
        {
            throw new IOException($"the snapshot of entry {index} could not be written");
        }

        Reclaim(snapshot.Index, maxKeptBytes: 0);
    }

    /// <summary>Goes on from a snapshot that the leader has sent.</summary>
    public async Task InstallAsync(ReplicaStateMachine.Fetched fetched, long index, long term, CancellationToken cancellationToken)
    {
        await _changingState.WaitAsync(cancellationToken).ConfigureAwait(false);
        try
        {
            _machine.Install(fetched);
            _entries.StartAfter(index, term);
            Applied.Advance(index);
            Committed.Advance(index);
        }
        finally
        {
            _changingState.Release();
        }
    }

    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync().ConfigureAwait(false);
        await _running.ConfigureAwait(false);
        _changingState.Dispose();
        _stop.Dispose();
    }

    private async Task RunAsync()
    {
        try
        {
            Task? writing = null;
            while (true)
            {
                var committed = Committed.WaitAsync(Applied.Value + 1, _stop.Token);
                if (writing is null)
                {
                    await committed.ConfigureAwait(false);
                }
                else
                {
                    // An idle member too lets go of the entries that the snapshot covers.
                    await Task.WhenAny(committed.AsTask(), writing).Unwrap().ConfigureAwait(false);
                }

                await ApplyUpToAsync(Committed.Value).ConfigureAwait(false);
                writing = _machine.Writing is { IsCompleted: false } pending ? pending : null;
                if (_machine.Snapshot is { } snapshot && snapshot.Index > _reclaimed)
                {
                    _reclaimed = snapshot.Index;
                    TryReclaim(snapshot.Index);
                }
            }
        }
        catch (OperationCanceledException) when (_stop.IsCancellationRequested)
        {
            Applied.Fail(new ObjectDisposedException(nameof(JournaledLog)));
        }
#pragma warning disable CA1031 // Whatever it is, it is told to whoever waits.
        catch (Exception e)
#pragma warning restore CA1031
        {
            // The same entry would fail again: what waits must not wait for ever.
            Applied.Fail(e);
            _fail(e);
        }
    }

    private async Task ApplyUpToAsync(long last)
    {
        while (Applied.Value < last)
        {
            await _changingState.WaitAsync(_stop.Token).ConfigureAwait(false);
            try
            {
                // A snapshot may have been installed while this waited.
                if (Applied.Value < last)
                {
                    var parts = _entries.At(Applied.Value + 1, last);
                    await _machine.ApplyAsync(parts[^1], EntryParts.Join(parts), _stop.Token).ConfigureAwait(false);
                    Applied.Advance(parts[^1].Index);
                }
            }
            finally
            {
                _changingState.Release();
            }
        }
    }

    // What cannot be deleted takes room and nothing else: the next snapshot tries again.
    private void TryReclaim(long index)
    {
        try
        {
            Reclaim(index, EntryWindow.MaxKeptBytes);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            _machine.ReportNotDeleted(e);
        }
    }

    private void Reclaim(long index, long maxKeptBytes)
    {
        _entries.DropUpTo(index, maxKeptBytes);
        _journal.DropUpTo(index);
        _machine.DropOlderSnapshots();
    }
}
