using Microsoft.Extensions.Logging;
using SwarmOrleans.Agent.Abstractions;

namespace SwarmOrleans.Agent.Docker;

/// <summary>Probes the engine, and decides whether it is unresponsive.</summary>
/// <param name="probe">
/// Calls the engine, and throws a <see cref="TaskException"/> without an answer in the given time. Its first argument
/// asks for a negotiation.
/// </param>
/// <param name="time">Clock.</param>
/// <param name="logger">Log.</param>
internal sealed partial class EngineMonitor(
    Func<bool, TimeSpan, CancellationToken, Task> probe, TimeProvider time, ILogger logger)
{
    // A negotiation also involves containerd, but makes the engine run programs.
    private const int ProbesPerNegotiation = 4;

    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan RetryInterval = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan Tolerance = TimeSpan.FromSeconds(15);
    private static readonly TimeSpan LongestTimeout = TimeSpan.FromMinutes(1);

    private readonly ILogger _logger = logger;
    private volatile CancellationTokenSource _outage = new();
    private volatile string? _fault;
    private volatile bool _isStopped;
    private TimeSpan _lastNegotiation;

    /// <summary>Why the engine counts as unresponsive; null while it does not.</summary>
    public string? Fault => _fault;

    /// <summary>Whether the last probe has found that an administrator has stopped the engine.</summary>
    public bool IsStopped => _isStopped;

    /// <summary>Cancelled while the engine counts as unresponsive.</summary>
    public CancellationToken Outage => _outage.Token;

    public void NoteUnresponsive(string reason)
    {
        _fault = reason;
        _outage.Cancel();
    }

    /// <summary>Runs until cancelled.</summary>
    public async Task RunAsync(CancellationToken cancellationToken)
    {
        var failures = 0;
        var firstFailure = 0L;
        for (var count = 1L; ; count++)
        {
            var isInDoubt = failures > 0 || _fault is not null;
            await Task.Delay(isInDoubt ? RetryInterval : Interval, time, cancellationToken);
            var begin = time.GetTimestamp();
            try
            {
                var negotiates = isInDoubt || count % ProbesPerNegotiation == 0;
                await probe(negotiates, TimeoutOf(negotiates), cancellationToken);
                if (negotiates)
                {
                    _lastNegotiation = time.GetElapsedTime(begin);
                }

                failures = 0;
                NoteResponsive();
                _isStopped = false;
            }
            catch (TaskException e)
            {
                firstFailure = failures == 0 ? begin : firstFailure;
                failures++;
                var wasStopped = _isStopped;
                _isStopped = e.InnerException is EngineStoppedException;
                if (_fault is not null && wasStopped != _isStopped)
                {
                    _fault = e.Message;
                }

                // One failure can be a pause of this process.
                if (_fault is null && failures > 1 && time.GetElapsedTime(firstFailure) >= Tolerance)
                {
                    LogUnresponsive(e.Message);
                    NoteUnresponsive(e.Message);
                }
            }
        }
    }

    // An overloaded engine answers late. It must neither stay unresponsive, nor become so again with each negotiation.
    private TimeSpan TimeoutOf(bool negotiates)
    {
        if (_fault is not null)
        {
            return LongestTimeout;
        }

        var usual = EngineConnection.ProbeTimeout;
        if (!negotiates)
        {
            return usual;
        }

        return TimeSpan.FromTicks(Math.Clamp(2 * _lastNegotiation.Ticks, usual.Ticks, LongestTimeout.Ticks));
    }

    private void NoteResponsive()
    {
        if (_fault is not null)
        {
            _outage = new CancellationTokenSource();
            _fault = null;
            LogResponsive();
        }
    }

    [LoggerMessage(6800, LogLevel.Error, "the Docker engine is unresponsive; this node gets no new tasks: {Reason}")]
    private partial void LogUnresponsive(string reason);

    [LoggerMessage(6801, LogLevel.Information, "the Docker engine responds again")]
    private partial void LogResponsive();
}
