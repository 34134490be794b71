using Microsoft.Extensions.Logging;

namespace SwarmOrleans.Daemon;

/// <summary>Logs what a slow start is waiting for, because a hung engine or host command reports nothing itself.</summary>
internal sealed partial class StartupWatchdog : IDisposable
{
    private readonly ILogger _logger;
    private readonly ITimer _timer;

    public StartupWatchdog(TimeProvider time, ILogger logger)
    {
        _logger = logger;
        _timer = time.CreateTimer(_ => Report(), null, TimeSpan.FromSeconds(15), TimeSpan.FromMinutes(1));
    }

    /// <summary>What the node waits for; null once it is ready.</summary>
    public string? Step { get; set; }

    public void Dispose() => _timer.Dispose();

    private void Report()
    {
        if (Step is { } step)
        {
            LogWaiting(step);
        }
    }

    [LoggerMessage(7006, LogLevel.Warning, "the node is not ready yet: waiting for {Step}")]
    private partial void LogWaiting(string step);
}
