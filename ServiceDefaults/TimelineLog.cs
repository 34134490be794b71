using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;

namespace SwarmOrleans.ServiceDefaults;

/// <summary>Passes the timeline's events to a <see cref="RelayedExport"/>, while the process has one.</summary>
internal sealed class TimelineLog : ILoggerProvider, ILogger
{
    public const string Category = "SwarmOrleans.Silo.Exporting.TimelineExport";

    public static ILogger? Target { get; set; }

    public ILogger CreateLogger(string categoryName) => categoryName == Category ? this : NullLogger.Instance;

    public bool IsEnabled(LogLevel logLevel) => Target is not null;

    public IDisposable? BeginScope<TState>(TState state)
        where TState : notnull => null;

    public void Log<T>(
        LogLevel logLevel, EventId eventId, T state, Exception? exception, Func<T, Exception?, string> formatter) =>
        Target?.Log(logLevel, eventId, state, exception, formatter);

    public void Dispose()
    {
    }
}
