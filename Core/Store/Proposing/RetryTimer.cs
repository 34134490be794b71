using SwarmOrleans.Contracts;

namespace SwarmOrleans.Store.Proposing;

/// <summary>A periodic timer that runs only while there is work, so that an idle manager is not woken.</summary>
internal sealed class RetryTimer(TimeSpan period, TimeProvider time) : IDisposable
{
    private readonly AsyncSignal _tick = new();
    private readonly Lock _lock = new();
    private ITimer? _timer;
    private bool _isDisposed;

    /// <summary>Call it after the work has been added.</summary>
    public void Start()
    {
        lock (_lock)
        {
            if (_timer is null && !_isDisposed)
            {
                _timer = time.CreateTimer(_ => _tick.Set(), null, period, period);
            }
        }
    }

    /// <summary>No <see cref="Start"/> comes between the question and the stop.</summary>
    public void StopIf(Func<bool> isIdle)
    {
        lock (_lock)
        {
            if (isIdle())
            {
                _timer?.Dispose();
                _timer = null;
            }
        }
    }

    public Task WaitAsync(CancellationToken cancellationToken) => _tick.WaitAsync(cancellationToken);

    public void Dispose()
    {
        lock (_lock)
        {
            _isDisposed = true;
            _timer?.Dispose();
        }
    }
}
