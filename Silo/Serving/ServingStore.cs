using SwarmOrleans.Contracts;
using SwarmOrleans.Store;
using SwarmOrleans.Store.Log;

namespace SwarmOrleans.Silo.Serving;

/// <summary>
/// The replica as seen by client requests. After some seconds without a leader, longer than an election, writes fail fast and callers that opted in get stale reads
/// (<see cref="StaleRead"/>).
/// </summary>
public sealed class ServingStore(SwarmStore store, TimeProvider time) : ISwarmStore
{
    private static readonly TimeSpan LeaderTimeout = TimeSpan.FromSeconds(3);
    private static readonly TimeSpan AttachPoll = TimeSpan.FromMilliseconds(20);

    private CancellationTokenSource _lost = new();
    private long _ledAt = time.GetTimestamp();
    private volatile bool _hasRead;

    /// <summary>Reads and writes wait for this, so that no client sees a new cluster that could still be rolled back.</summary>
    public Task Bootstrapped { get; init; } = Task.CompletedTask;

    /// <summary>Whether a view lacks this machine's reboot. The first reads wait briefly for that write.</summary>
    public Func<StoreView, bool> PredatesBoot { get; init; } = _ => false;

    /// <inheritdoc />
    public string ManagerId => store.ManagerId;

    /// <inheritdoc />
    public string BootId => store.BootId;

    /// <inheritdoc />
    public StoreView Current => store.Current;

    /// <inheritdoc />
    public LeadershipState Leadership => store.Leadership;

    /// <inheritdoc />
    public bool IsShortOfSpace => store.IsShortOfSpace;

    /// <summary>Follows who leads, until cancelled.</summary>
    public async Task RunAsync(CancellationToken cancellationToken)
    {
        for (var seen = store.Leadership; ;)
        {
            var changed = store.WaitForLeadershipChangeAsync(seen, cancellationToken);
            if (!IsLed(seen))
            {
                await changed.WithinAsync(LeaderTimeout, time, cancellationToken);
                if (!IsLed(store.Leadership))
                {
                    Volatile.Read(ref _lost).Cancel();
                }
            }
            else if (Volatile.Read(ref _lost).IsCancellationRequested)
            {
                Volatile.Write(ref _lost, new CancellationTokenSource());
            }

            var wasLed = IsLed(seen);
            seen = await changed;
            if (wasLed)
            {
                Volatile.Write(ref _ledAt, time.GetTimestamp());
            }
        }
    }

    /// <inheritdoc />
    public Task<LeadershipState> WaitForLeadershipChangeAsync(LeadershipState seen, CancellationToken cancellationToken) =>
        store.WaitForLeadershipChangeAsync(seen, cancellationToken);

    /// <inheritdoc />
    public async ValueTask<CommitResult> CommitAsync(StoreTransaction transaction, CancellationToken cancellationToken)
    {
        var lost = Volatile.Read(ref _lost).Token;
        if (!await IsLedAsync(lost, cancellationToken))
        {
            return new CommitResult(CommitOutcome.Unavailable, 0, null);
        }

        var committing = store.CommitAsync(transaction, cancellationToken);
        try
        {
            return committing.IsCompleted ? await committing : await committing.AsTask().WaitAsync(lost);
        }
        catch (OperationCanceledException) when (lost.IsCancellationRequested && !cancellationToken.IsCancellationRequested)
        {
            // It was on its way when the leader was lost.
            return new CommitResult(CommitOutcome.Unknown, 0, null);
        }
    }

    /// <inheritdoc />
    public async ValueTask<IReadOnlyList<CommitResult>> CommitAllAsync(
        IReadOnlyList<StoreTransaction> transactions, CancellationToken cancellationToken) =>
        await IsLedAsync(Volatile.Read(ref _lost).Token, cancellationToken)
            ? await store.CommitAllAsync(transactions, cancellationToken)
            : [.. transactions.Select(_ => new CommitResult(CommitOutcome.Unavailable, 0, null))];

    /// <inheritdoc />
    public ValueTask<CommitResult> ReportStatusAsync(
        string nodeId, string sessionId, IReadOnlyList<TaskStatusReport> reports, CancellationToken cancellationToken) =>
        store.ReportStatusAsync(nodeId, sessionId, reports, cancellationToken);

    /// <inheritdoc />
    public async ValueTask<StoreView> ReadAsync(CancellationToken cancellationToken)
    {
        await Bootstrapped.WaitAsync(cancellationToken);
        await UntilAttachedAsync(cancellationToken);
        var lost = Volatile.Read(ref _lost).Token;
        try
        {
            var reading = store.ReadAsync(cancellationToken);
            var view = reading.IsCompleted ? await reading : await reading.AsTask().WaitAsync(lost);
            return _hasRead ? view : await SinceBootAsync(view, cancellationToken);
        }
        catch (Exception e) when (e is NotLeaderException || (e is OperationCanceledException && lost.IsCancellationRequested))
        {
            cancellationToken.ThrowIfCancellationRequested();
            if (StaleRead.Current is not { } stale)
            {
                throw new NotLeaderException("this manager has no leader", e);
            }

            if (!store.IsAttached)
            {
                throw new NotLeaderException("this manager has no leader, and is starting", e);
            }

            stale.Happened = true;
            stale.MinimumAge = IsLed(store.Leadership) ? default : time.GetElapsedTime(Volatile.Read(ref _ledAt));
            return store.Current;
        }
    }

    /// <inheritdoc />
    public IAsyncEnumerable<ChangeBatch> WatchAsync(ulong? afterVersion, CancellationToken cancellationToken) => store.WatchAsync(afterVersion, cancellationToken);

    /// <inheritdoc />
    public IAsyncEnumerable<ChangeBatch> WatchAsync(
        ulong afterVersion, IReadOnlyList<ObjectKind>? kinds, CancellationToken cancellationToken) =>
        store.WatchAsync(afterVersion, kinds, cancellationToken);

    private static bool IsLed(LeadershipState leadership) => leadership is { IsLeader: true } or { LeaderAddress: not null };

    // A manager that starts gets as long as an election before it serves a half-read log as a stale state.
    private async ValueTask UntilAttachedAsync(CancellationToken cancellationToken)
    {
        for (var waited = TimeSpan.Zero; !store.IsAttached && waited < LeaderTimeout; waited += AttachPoll)
        {
            await time.DelayAsync(AttachPoll, cancellationToken);
        }
    }

    private async ValueTask<StoreView> SinceBootAsync(StoreView view, CancellationToken cancellationToken)
    {
        for (var waited = TimeSpan.Zero; PredatesBoot(view) && waited < LeaderTimeout; waited += AttachPoll)
        {
            await time.DelayAsync(AttachPoll, cancellationToken);
            view = store.Current;
        }

        _hasRead = true;
        return view;
    }

    // Waits for an election to end. False when there has been no leader for too long.
    private async ValueTask<bool> IsLedAsync(CancellationToken lost, CancellationToken cancellationToken)
    {
        await Bootstrapped.WaitAsync(cancellationToken);
        for (var seen = store.Leadership; !IsLed(seen);)
        {
            try
            {
                using var either = CancellationTokenSource.CreateLinkedTokenSource(lost, cancellationToken);
                seen = await store.WaitForLeadershipChangeAsync(seen, either.Token);
            }
            catch (OperationCanceledException) when (lost.IsCancellationRequested && !cancellationToken.IsCancellationRequested)
            {
                return false;
            }
        }

        return true;
    }
}
