namespace SwarmOrleans.Contracts;

/// <summary>
/// Waits for signals. Unlike <see cref="Task.WaitAsync(CancellationToken)"/> they continue on the awaiter's own synchronization context and on no other
/// thread in between, so that a simulated cluster runs on one thread.
/// </summary>
public static class TaskWaits
{
    /// <summary>Completes with <paramref name="signal"/>, which never fails, or is cancelled with the token.</summary>
    /// <exception cref="OperationCanceledException">The token came first.</exception>
    public static Task OrCancelledAsync(this Task signal, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(signal);
        if (signal.IsCompleted || !cancellationToken.CanBeCanceled)
        {
            return signal;
        }

        // Unlike an awaiter's continuation, this one is removed from the signal when the token is cancelled.
        var scheduler = SynchronizationContext.Current is null
            ? TaskScheduler.Current
            : TaskScheduler.FromCurrentSynchronizationContext();
        return signal.ContinueWith(
            static _ => { }, cancellationToken, TaskContinuationOptions.ExecuteSynchronously, scheduler);
    }

    /// <summary>
    /// Waits for at least <paramref name="duration"/>. <see cref="Task.Delay(TimeSpan)"/> truncates to milliseconds, so a caller that waits for a
    /// deadline would wake early and spin.
    /// </summary>
    public static Task DelayAsync(this TimeProvider time, TimeSpan duration, CancellationToken cancellationToken) =>
        Task.Delay(TimeSpan.FromMilliseconds(Math.Ceiling(Math.Max(0, duration.TotalMilliseconds))), time, cancellationToken);

    /// <summary>Completes with <paramref name="signal"/>, which never fails, or after a time.</summary>
    /// <returns>True when the signal came first.</returns>
    /// <exception cref="OperationCanceledException">The token came first.</exception>
    public static Task<bool> WithinAsync(
        this Task signal, TimeSpan limit, TimeProvider time, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(signal);
        return time.WaitAtMostAsync(limit, _ => signal, cancellationToken);
    }

    /// <summary>Starts a wait, and cancels it after a time, so that it does not outlive its caller.</summary>
    /// <returns>True when the wait ended first.</returns>
    /// <exception cref="OperationCanceledException">The token came first.</exception>
    public static async Task<bool> WaitAtMostAsync(
        this TimeProvider time, TimeSpan limit, Func<CancellationToken, Task> wait, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(wait);
        ArgumentNullException.ThrowIfNull(time);
        using var expiry = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        await using var timer = time.CreateTimer(Expire, expiry, limit, Timeout.InfiniteTimeSpan);
        var waiting = wait(expiry.Token).OrCancelledAsync(expiry.Token);

        // Idle loops time out all day, which is not worth an exception each.
        await waiting.ConfigureAwait(
            ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);
        if (waiting.IsCanceled && !cancellationToken.IsCancellationRequested)
        {
            return false;
        }

        await waiting;
        return true;
    }

    /// <summary>Waits for <paramref name="work"/>, unless <paramref name="end"/> completes first: then that one's error is thrown.</summary>
    public static async Task UnlessAsync(this Task work, Task end)
    {
        if (await Task.WhenAny(work, end) == end)
        {
            await end;
        }

        await work;
    }

    private static void Expire(object? wait)
    {
        try
        {
            ((CancellationTokenSource)wait!).Cancel();
        }
        catch (ObjectDisposedException)
        {
            // The wait completed concurrently.
        }
    }
}
