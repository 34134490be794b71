namespace SwarmOrleans.Contracts;

/// <summary>Runs one operation at a time for each key. Operations on other keys do not wait.</summary>
public sealed class KeyedGate
{
    private readonly System.Collections.Concurrent.ConcurrentDictionary<string, Task> _running = new(StringComparer.Ordinal);

    /// <summary>Runs the operation when no other with that key does.</summary>
    public async Task RunAsync(string key, Func<Task> operation, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(operation);
        var done = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        for (Task current; (current = _running.GetOrAdd(key, done.Task)) != done.Task;)
        {
            await current.OrCancelledAsync(cancellationToken);
        }

        try
        {
            await operation();
        }
        finally
        {
            _running.TryRemove(key, out _);
            done.SetResult();
        }
    }
}
