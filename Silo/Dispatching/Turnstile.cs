namespace SwarmOrleans.Silo.Dispatching;

/// <summary>
/// Lets a few callers pass each time the thread pool has worked through its queue. The rest wait here, so that
/// thousands of assignment streams that wake at once do not queue up ahead of heartbeats and the Raft log.
/// </summary>
internal sealed class Turnstile
{
    private const int CallersPerCore = 2;

    private readonly SemaphoreSlim _places = new(CallersPerCore * Environment.ProcessorCount);

    public async Task PassAsync(CancellationToken cancellationToken)
    {
        await _places.WaitAsync(cancellationToken);
        await Task.Yield();
        _places.Release();
    }
}
