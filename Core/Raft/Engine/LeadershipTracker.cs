using DotNext.Net.Cluster.Consensus.Raft;
using Microsoft.Extensions.Logging;
using SwarmOrleans.Store.Log;

namespace SwarmOrleans.Raft.Engine;

/// <summary>
/// Pairs each leadership of this member with its term and token. The term is read under the engine's transition lock: later it could be another leader's.
/// </summary>
internal sealed partial class LeadershipTracker : IDisposable
{
    /// <summary>The engine's first term is 0, which means "any" elsewhere: terms are one higher outside.</summary>
    public const long FirstTerm = 1;

    private readonly RaftCluster _cluster;
    private readonly IPersistentState _state;
    private readonly string _address;
    private readonly ILogger _logger;
    private readonly Lock _lock = new();
    private TaskCompletionSource _changed = New();
    private LeadershipState _known = LeadershipState.None;
    private CancellationToken _token;
    private CancellationTokenSource _unchanged = new();
    private long _electedTerm;

    public LeadershipTracker(RaftCluster cluster, IPersistentState state, string address, ILogger logger)
    {
        (_cluster, _state, _address, _logger) = (cluster, state, address, logger);
        cluster.LeaderChanged += OnLeaderChanged;
    }

    public LeadershipState State => Volatile.Read(ref _known);

    /// <summary>Called when this member stops being the leader.</summary>
    public Action SteppedDown { get; set; } = () => { };

    public bool TryGetToken(long term, out CancellationToken token)
    {
        lock (_lock)
        {
            token = _token;
            return _known.IsLeader && _known.Term == term && !token.IsCancellationRequested;
        }
    }

    public async Task<LeadershipState> WaitForChangeAsync(LeadershipState seen, CancellationToken cancellationToken)
    {
        while (true)
        {
            Task changed;
            lock (_lock)
            {
                if (_known != seen)
                {
                    return _known;
                }

                changed = _changed.Task;
            }

            await changed.WaitAsync(cancellationToken);
        }
    }

    /// <summary>Calls the leader, and gives up as soon as the leadership changes: a silent leader would hold the call until its deadline.</summary>
    public async Task CallLeaderAsync(Func<string, CancellationToken, Task> call, CancellationToken cancellationToken)
    {
        using var either = CancellationTokenSource.CreateLinkedTokenSource(Volatile.Read(ref _unchanged).Token, cancellationToken);
        try
        {
            await call(State.LeaderAddress ?? throw new Store.Log.NotLeaderException("no leader is known"), either.Token);
        }
        catch (OperationCanceledException e) when (!cancellationToken.IsCancellationRequested)
        {
            throw new Store.Log.NotLeaderException("the leader has changed", e);
        }
    }

    /// <summary>Follows this member's leaderships until cancelled.</summary>
    public async Task RunAsync(CancellationToken cancellationToken)
    {
        while (true)
        {
            var token = await _cluster.WaitForLeadershipAsync(cancellationToken);
            if (token.IsCancellationRequested)
            {
                await Task.Delay(5, cancellationToken);
                continue;
            }

            var term = Volatile.Read(ref _electedTerm) + FirstTerm;
            Publish(new LeadershipState(term, _address, true), token);
            LogLeading(term);
            var ended = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
            await using (token.UnsafeRegister(_ => ended.TrySetResult(), null))
            {
                await ended.Task.WaitAsync(cancellationToken);
            }

            LogLeadingNoMore(term);
            SteppedDown();

            lock (_lock)
            {
                if (_known.IsLeader)
                {
                    Publish(new LeadershipState(_known.Term, null, false), default);
                }
            }
        }
    }

    public void Dispose() => _cluster.LeaderChanged -= OnLeaderChanged;

    private void OnLeaderChanged(RaftCluster<RaftClusterMember> cluster, RaftClusterMember? leader)
    {
        if (leader is { IsRemote: false })
        {
            Volatile.Write(ref _electedTerm, _state.Term);
            return;
        }

        Publish(new LeadershipState(_state.Term + FirstTerm, leader?.EndPoint.ToString(), false), default);
    }

    private void Publish(LeadershipState state, CancellationToken token)
    {
        TaskCompletionSource changed;
        lock (_lock)
        {
            Volatile.Write(ref _known, state);
            _token = token;
            changed = _changed;
            _changed = New();
        }

        changed.TrySetResult();
        _ = Interlocked.Exchange(ref _unchanged, new CancellationTokenSource()).CancelAsync();
    }

    private static TaskCompletionSource New() => new(TaskCreationOptions.RunContinuationsAsynchronously);

    [LoggerMessage(2030, LogLevel.Information, "became the Raft leader in term {Term}")]
    private partial void LogLeading(long term);

    [LoggerMessage(2031, LogLevel.Information, "lost Raft leadership of term {Term}")]
    private partial void LogLeadingNoMore(long term);
}
