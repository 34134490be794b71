namespace SwarmOrleans.Agent.Docker;

/// <summary>
/// Keeps the agent from starting a stopped engine (AGT-7): systemd holds its socket, and starts it for any connection.
/// An engine closes its own copy of that socket first when it stops, so systemd is asked only from then on.
/// </summary>
/// <param name="path">Of the engine's socket.</param>
/// <param name="host">The machine.</param>
/// <param name="time">Clock.</param>
internal sealed class ActivationGate(string path, IActivationHost host, TimeProvider time)
{
    private static readonly TimeSpan AnswerLifetime = TimeSpan.FromMilliseconds(500);
    private static readonly TimeSpan OtherSocketLifetime = TimeSpan.FromMinutes(1);

    private readonly Lock _lock = new();
    private Task<Answer>? _answer;

    /// <summary>Null if systemd cannot start that engine.</summary>
    public static ActivationGate? For(Uri endpoint, TimeProvider time) =>
        endpoint.Scheme == "unix" && SystemdHost.Find(time) is { } systemd
            ? new ActivationGate(endpoint.LocalPath, systemd, time)
            : null;

    /// <summary>Returns when a connection may be made. While the engine starts or stops, it waits.</summary>
    /// <exception cref="EngineStoppedException">An administrator has stopped the engine.</exception>
    public async Task PassAsync(CancellationToken cancellationToken)
    {
        while (true)
        {
            var answer = await CurrentAnswer().WaitAsync(cancellationToken);
            if (answer.State == SocketState.Stopped)
            {
                throw new EngineStoppedException();
            }

            if (answer.State == SocketState.Open && answer.IsListening?.Invoke() != false)
            {
                return;
            }

            await Task.Delay(AnswerLifetime, time, cancellationToken);
        }
    }

    // All requests share one question to systemd.
    private Task<Answer> CurrentAnswer()
    {
        var known = Volatile.Read(ref _answer);
        if (known is { IsCompleted: false } || (known is { IsCompletedSuccessfully: true } && Holds(known.Result)))
        {
            return known;
        }

        lock (_lock)
        {
            if (_answer == known)
            {
                var previous = known is { IsCompletedSuccessfully: true } ? known.Result : null;
                _answer = Task.Run(() => AskAsync(previous));
            }

            return _answer!;
        }
    }

    private bool Holds(Answer answer) =>
        answer.IsListening?.Invoke() ?? time.GetElapsedTime(answer.At) < answer.Lifetime;

    private async Task<Answer> AskAsync(Answer? previous)
    {
        if (await host.ShowUnitsAsync(CancellationToken.None) is not { } units)
        {
            // systemd is silent during its own upgrade, which must not start a stopped engine either.
            var isStopped = previous is { State: SocketState.Stopped };
            return new Answer(isStopped ? SocketState.Stopped : SocketState.Open, time.GetTimestamp(), AnswerLifetime);
        }

        if (!units.Covers(path))
        {
            return new Answer(SocketState.Open, time.GetTimestamp(), OtherSocketLifetime);
        }

        var listeners = host.ListenersAt(path);
        var state = units.StateWith(listeners.Count);
        var isListening = state == SocketState.Open ? host.WatchListener(units.ProcessId, listeners) : null;
        return new Answer(state, time.GetTimestamp(), AnswerLifetime) { IsListening = isListening };
    }

    private sealed record Answer(SocketState State, long At, TimeSpan Lifetime)
    {
        /// <summary>If it is set, the answer holds as long as the engine listens, whatever its age.</summary>
        public Func<bool>? IsListening { get; init; }
    }
}
