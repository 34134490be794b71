namespace SwarmOrleans.Contracts;

/// <summary>Wakes one waiter, now or when it comes: several calls to <see cref="Set"/> wake it once.</summary>
public sealed class AsyncSignal
{
    private TaskCompletionSource _set = New();

    /// <summary>Wakes the waiter.</summary>
    public void Set() => Volatile.Read(ref _set).TrySetResult();

    /// <summary>Waits for a call since the last return.</summary>
    public async Task WaitAsync(CancellationToken cancellationToken)
    {
        await _set.Task.OrCancelledAsync(cancellationToken);
        Volatile.Write(ref _set, New());
    }

    /// <summary>Waits for a call since the last return, but not longer than <paramref name="limit"/>.</summary>
    /// <returns>False when none came.</returns>
    public async Task<bool> WaitAsync(TimeSpan limit, TimeProvider time, CancellationToken cancellationToken)
    {
        var isSet = await _set.Task.WithinAsync(limit, time, cancellationToken);
        if (isSet)
        {
            Volatile.Write(ref _set, New());
        }

        return isSet;
    }

    private static TaskCompletionSource New() => new(TaskCreationOptions.RunContinuationsAsynchronously);
}
