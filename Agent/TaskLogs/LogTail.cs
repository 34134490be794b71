using SwarmOrleans.Contracts;

namespace SwarmOrleans.Agent;

/// <summary>The last lines of a log.</summary>
internal static class LogTail
{
    public const int MaxLines = 5000;
    public const int MaxBytes = 1 << 20;

    /// <summary>As many as both limits allow.</summary>
    public static async Task<IReadOnlyCollection<LogMessage>> ReadAsync(
        ITaskController controller, CancellationToken cancellationToken)
    {
        var options = new LogSubscriptionOptions { Tail = -MaxLines - 1 };
        var tail = new Queue<LogMessage>();
        var bytes = 0;
        await foreach (var message in controller.ReadLogsAsync(options, cancellationToken))
        {
            tail.Enqueue(message);
            bytes += message.CalculateSize();
            while (bytes > MaxBytes || tail.Count > MaxLines)
            {
                bytes -= tail.Dequeue().CalculateSize();
            }
        }

        return tail;
    }

    /// <summary>Applies a subscription's options in the engine's order. Pure.</summary>
    public static IEnumerable<LogMessage> Filter(IEnumerable<LogMessage> messages, LogSubscriptionOptions options)
    {
        // A negative tail of -n-1 means the last n lines, and a positive one skips lines.
        if (options.Tail < 0)
        {
            messages = messages.TakeLast((int)Math.Min(-(options.Tail + 1), MaxLines));
        }

        return messages
            .Where(message => options.Streams.Count == 0 || options.Streams.Contains(message.Stream))
            .Where(message => options.Since is null || options.Since.CompareTo(message.Timestamp) <= 0)
            .Skip((int)Math.Clamp(options.Tail, 0, MaxLines));
    }
}
