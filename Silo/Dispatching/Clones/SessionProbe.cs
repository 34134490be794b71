using SwarmOrleans.Contracts;

namespace SwarmOrleans.Silo.Dispatching.Clones;

/// <summary>Finds out whether the agent of one session is alive, by asking it for heartbeats.</summary>
/// <param name="wake">Wakes the session's stream of messages.</param>
internal sealed class SessionProbe(Action wake)
{
    // The first heartbeat may have been under way when its agent ended.
    private const int Heartbeats = 2;

    private readonly Lock _lock = new();
    private TaskCompletionSource<AgentLiveness>? _answer;
    private bool _isWanted;
    private int _streams;

    /// <summary>Counts the agent as connected until the result is disposed.</summary>
    public IDisposable Connect()
    {
        lock (_lock)
        {
            _streams++;
        }

        return new Connection(this);
    }

    /// <summary>True once for each request that the next session message must carry.</summary>
    public bool TakeRequest() => Interlocked.Exchange(ref _isWanted, false);

    public void NoteHeartbeat() => Answer(AgentLiveness.Alive);

    public async Task<AgentLiveness> RunAsync(TimeSpan timeout, TimeProvider time, CancellationToken cancellationToken)
    {
        for (var i = 0; i < Heartbeats; i++)
        {
            var answer = Ask();
            if (!await answer.WithinAsync(timeout, time, cancellationToken))
            {
                return AgentLiveness.Silent;
            }

            if (await answer == AgentLiveness.Disconnected)
            {
                return AgentLiveness.Disconnected;
            }
        }

        return AgentLiveness.Alive;
    }

    private Task<AgentLiveness> Ask()
    {
        Task<AgentLiveness> answer;
        lock (_lock)
        {
            if (_streams == 0)
            {
                return Task.FromResult(AgentLiveness.Disconnected);
            }

            _answer ??= new TaskCompletionSource<AgentLiveness>(TaskCreationOptions.RunContinuationsAsynchronously);
            answer = _answer.Task;
            _isWanted = true;
        }

        wake();
        return answer;
    }

    private void Answer(AgentLiveness liveness)
    {
        lock (_lock)
        {
            _answer?.SetResult(liveness);
            _answer = null;
        }
    }

    private void Disconnect()
    {
        lock (_lock)
        {
            _streams--;
            if (_streams == 0)
            {
                Answer(AgentLiveness.Disconnected);
            }
        }
    }

    private sealed class Connection(SessionProbe probe) : IDisposable
    {
        public void Dispose() => probe.Disconnect();
    }
}
