using Microsoft.Extensions.Logging;

namespace SwarmOrleans.Testing;

/// <summary>Keeps what is logged.</summary>
public sealed class LogLines : ILogger
{
    /// <summary>What was logged, the oldest first.</summary>
    public List<string> All { get; } = [];

    /// <inheritdoc />
    public IDisposable? BeginScope<TState>(TState state)
        where TState : notnull => null;

    /// <inheritdoc />
    public bool IsEnabled(LogLevel logLevel) => true;

    /// <inheritdoc />
    public void Log<TState>(LogLevel logLevel, EventId eventId, TState state, Exception? exception, Func<TState, Exception?, string> formatter)
    {
        All.Add(formatter(state, exception));
    }
}
