using System.Buffers;
using SwarmOrleans.Contracts;
using SwarmOrleans.Store.Applying;
using SwarmOrleans.Store.Encryption;
using SwarmOrleans.Store.Log;
using SwarmOrleans.Store.Proposing;
using SwarmOrleans.Store.Snapshots;
using SwarmOrleans.Store.Tracing;
using SwarmOrleans.Store.Watching;

namespace SwarmOrleans.Store;

/// <summary>The replica of one manager. Give it to a log as its consumer, then <see cref="Attach"/> that log.</summary>
public sealed class SwarmStore : ISwarmStore, ILogConsumer, IAsyncDisposable
{
    private readonly SwarmStoreOptions _options;
    private readonly FrameCipher _cipher;
    private readonly PendingCommands _pending;
    private readonly Committer _committer;
    private readonly WatchRing _ring;
    private readonly WriteTraces _traces;
    private readonly TaskCompletionSource<IConsensusLog> _attached = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private StoreState _state = StoreState.Empty;
    private StoreView _view = new(0, StoreState.Empty.Tables);
    private IConsensusLog? _log;
    private Proposer? _proposer;

    /// <summary>An empty replica.</summary>
    public SwarmStore(SwarmStoreOptions options)
    {
        _options = options;
        _cipher = new FrameCipher(options.Keyring);
        _pending = new PendingCommands(options);
        _committer = new Committer(options, _pending, this);
        _ring = new WatchRing(options.WatchCapacity, () => Current, options.TimeProvider);
        _traces = new WriteTraces(options.TimeProvider);
    }

    /// <inheritdoc />
    public string ManagerId => _options.ManagerId;

    /// <inheritdoc />
    public string BootId => _options.BootId;

    /// <inheritdoc />
    public StoreView Current => Volatile.Read(ref _view);

    /// <inheritdoc />
    public LeadershipState Leadership => _log?.Leadership ?? LeadershipState.None;

    /// <inheritdoc />
    public bool IsShortOfSpace => _log?.IsShortOfSpace == true;

    /// <summary>False while its log is being opened, when it may have only a part of what is on the disk.</summary>
    public bool IsAttached => _log is not null;

    /// <inheritdoc />
    public long AppliedIndex => Volatile.Read(ref _state).Index;

    /// <inheritdoc />
    public long? StateSize => Current.Size;

    /// <summary>Starts proposing through <paramref name="log"/>. Once, after the log has been given this store as its consumer.</summary>
    public void Attach(IConsensusLog log)
    {
        _log = log;
        _proposer = new Proposer(_options, log, _cipher, _pending);
        _proposer.Start();
        _committer.Proposer = _proposer;
        _attached.TrySetResult(log);
    }

    /// <summary>The keys for log and snapshots, as they are in memory.</summary>
    public Keyring Keyring => _cipher.Keyring;

    /// <summary>
    /// Adds or drops keys. Every key that entries or snapshots in use were written with must stay. Which one new data is written with is decided by the
    /// log: <c>Cluster.data_keys</c>.
    /// </summary>
    /// <returns>The keyring in use from now on.</returns>
    public Keyring ChangeKeyring(Func<Keyring, Keyring> change)
    {
        return _cipher.Change(change);
    }

    /// <inheritdoc />
    public async Task<LeadershipState> WaitForLeadershipChangeAsync(LeadershipState seen, CancellationToken cancellationToken)
    {
        // Callers may come before the log is open.
        var log = await _attached.Task.WaitAsync(cancellationToken);
        return await log.WaitForChangeAsync(seen, cancellationToken);
    }

    /// <inheritdoc />
    public ValueTask<CommitResult> CommitAsync(StoreTransaction transaction, CancellationToken cancellationToken)
    {
        return _committer.CommitAsync(transaction, cancellationToken);
    }

    /// <inheritdoc />
    public ValueTask<IReadOnlyList<CommitResult>> CommitAllAsync(IReadOnlyList<StoreTransaction> transactions, CancellationToken cancellationToken)
    {
        return _committer.CommitAllAsync(transactions, cancellationToken);
    }

    /// <inheritdoc />
    public async ValueTask<CommitResult> ReportStatusAsync(
        string nodeId, string sessionId, IReadOnlyList<TaskStatusReport> reports, CancellationToken cancellationToken) =>
        (await _committer.ProposeAsync(CommandEncoder.Encode(nodeId, sessionId, reports), 1, cancellationToken))[0];

    /// <inheritdoc />
    public async ValueTask<StoreView> ReadAsync(CancellationToken cancellationToken)
    {
        var log = _log ?? throw new NotLeaderException("this manager is starting");
        var started = _options.TimeProvider.GetTimestamp();
        while (true)
        {
            var leadership = Leadership;
            try
            {
                await log.ReadBarrierAsync(cancellationToken);
                return Current;
            }
            catch (NotLeaderException) when (_options.TimeProvider.GetElapsedTime(started) < _options.CommitDeadline)
            {
                // An election takes a moment; what is asked again is what it was.
                await _options.TimeProvider.WaitAtMostAsync(
                    TimeSpan.FromMilliseconds(50), stop => log.WaitForChangeAsync(leadership, stop), cancellationToken);
            }
        }
    }

    /// <inheritdoc />
    public string TraceOf(ulong version) => _traces.Find(version);

    /// <inheritdoc />
    public IAsyncEnumerable<ChangeBatch> WatchAsync(ulong? afterVersion, CancellationToken cancellationToken) =>
        _ring.ReadAsync(afterVersion ?? Current.Version, cancellationToken);

    /// <inheritdoc />
    public IAsyncEnumerable<ChangeBatch> WatchAsync(
        ulong afterVersion, IReadOnlyList<ObjectKind>? kinds, CancellationToken cancellationToken) =>
        _ring.ReadAsync(afterVersion, kinds, cancellationToken);

    /// <inheritdoc />
    public void Apply(long index, long term, ReadOnlySequence<byte> entry)
    {
        if (index <= _state.Index)
        {
            throw new InvalidOperationException($"entry {index} cannot follow {_state.Index}");
        }

        var applier = new CommandApplier(_state, term);
        var own = new List<(ulong Sequence, CommitResult[]? Verdicts)>();
        using var content = EntryContent.Open(_cipher, entry);
        foreach (var bytes in content.Commands)
        {
            var command = _pending.Read(bytes.Span);
            var verdicts = applier.Apply(command);
            if (command.Origin == ManagerId && command.Boot == BootId)
            {
                own.Add((command.Sequence, verdicts));
            }
        }

        var state = applier.Finish(index);
        if (applier.Changes.Exists(c => c.Kind == ObjectKind.Cluster))
        {
            FollowDataKey(state);
        }

        // Before anyone can see the writes.
        _traces.Add(applier.Traces);
        StoreInstruments.Applied(entry.Length, _state.Version, state.Version);
        Publish(state, applier.Changes);
        foreach (var (sequence, verdicts) in own)
        {
            _pending.Complete(sequence, verdicts);
        }
    }

    /// <inheritdoc />
    public bool Submit(IReadOnlyList<ReadOnlyMemory<byte>> commands) => _proposer?.Submit(commands) ?? false;

    /// <inheritdoc />
    public ILogSnapshot Capture() => new SnapshotWriter(Volatile.Read(ref _state), _cipher);

    /// <inheritdoc />
    public async ValueTask<IPreparedSnapshot> PrepareAsync(long index, Stream snapshot, CancellationToken cancellationToken)
    {
        var state = await new SnapshotReader(snapshot, _cipher).ReadAsync(cancellationToken);
        if (state.Index > index)
        {
            throw new InvalidDataException($"the snapshot is of entry {state.Index}, not {index}");
        }

        if (DataKeyOf(state) is not 0 and var id)
        {
            // Said now, while it can still be fetched.
            _ = _cipher.Keyring.Find(id);
        }

        var old = Volatile.Read(ref _state).Tables;
        return new PreparedSnapshot(state with { Index = index }, old, StateDifference.Between(old, state.Tables, state.Version));
    }

    /// <inheritdoc />
    public void Install(IPreparedSnapshot prepared)
    {
        var (state, old, difference) = (PreparedSnapshot)prepared;
        if (old != _state.Tables)
        {
            // Entries were applied since it was prepared.
            difference = StateDifference.Between(_state.Tables, state.Tables, state.Version);
        }

        FollowDataKey(state);
        Volatile.Write(ref _state, state);
        Volatile.Write(ref _view, new StoreView(state.Version, state.Tables));
        _ring.Reset(state.Version, difference);
        CompleteFrom(state);
    }

    /// <inheritdoc />
    public async ValueTask DisposeAsync()
    {
        if (_proposer is not null)
        {
            await _proposer.DisposeAsync();
        }

        foreach (var command in _pending.Snapshot())
        {
            _pending.Complete(command.Sequence, null);
        }

        _cipher.Dispose();
    }

    private static int DataKeyOf(StoreState state) => new StoreView(state.Version, state.Tables).Cluster?.DataKeys?.Current ?? 0;

    // At the very entry that says so, on every member: no entry after it is written with an older key. If the key is missing, nothing of the entry has
    // happened yet, and it can be applied again once the key is there.
    private void FollowDataKey(StoreState state)
    {
        if (DataKeyOf(state) is not 0 and var id)
        {
            _cipher.Change(k => k.WithCurrent(id));
        }
    }

    private void Publish(StoreState state, List<StoreChange> changes)
    {
        Volatile.Write(ref _state, state);
        if (changes.Count == 0)
        {
            return;
        }

        Volatile.Write(ref _view, new StoreView(state.Version, state.Tables));
        _ring.Append(state.Version, changes);
    }

    // A snapshot can hold the verdicts of commands whose entries will never be seen here.
    private void CompleteFrom(StoreState state)
    {
        if (!state.Origins.TryGet(ManagerId, out var origin) || origin.Boot != BootId)
        {
            return;
        }

        foreach (var command in _pending.Snapshot())
        {
            if (origin.Verdicts.Find(command.Sequence) is { } verdicts)
            {
                _pending.Complete(command.Sequence, verdicts);
            }
        }
    }
}
