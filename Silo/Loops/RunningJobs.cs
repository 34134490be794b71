using SwarmOrleans.Contracts;

namespace SwarmOrleans.Silo.Loops;

/// <summary>
/// The concurrent work of a leader loop. Disposing it cancels that work. Not safe for concurrent use.
/// </summary>
/// <param name="ended">Is set whenever a job ends.</param>
internal sealed class RunningJobs<T>(AsyncSignal ended) : IAsyncDisposable
{
    private readonly List<(T Job, CancellationTokenSource Stop, Task Work)> _running = [];

    public List<T> Jobs => _running.ConvertAll(entry => entry.Job);

    public void Start(T job, Func<CancellationToken, Task> work)
    {
        var stop = new CancellationTokenSource();
        var running = RunAsync();
        _running.Add((job, stop, running));
        _ = SignalAsync();

        async Task RunAsync()
        {
            await Task.Yield();
            await work(stop.Token);
        }

        async Task SignalAsync()
        {
            await Task.WhenAny(running);
            ended.Set();
        }
    }

    /// <summary>
    /// Cancels the obsolete jobs, forgets those that have ended, and throws what they have not handled.
    /// </summary>
    public async Task SweepAsync(Func<T, bool> isObsolete)
    {
        foreach (var entry in _running.ToList())
        {
            if (entry.Work.IsCompleted)
            {
                _running.Remove(entry);
                var wasCancelled = entry.Stop.IsCancellationRequested;
                entry.Stop.Dispose();
                await (wasCancelled ? Task.WhenAny(entry.Work) : entry.Work);
            }
            else if (isObsolete(entry.Job))
            {
                entry.Stop.Cancel();
            }
        }
    }

    public async ValueTask DisposeAsync()
    {
        _running.ForEach(entry => entry.Stop.Cancel());
        await Task.WhenAny(Task.WhenAll(_running.Select(entry => entry.Work)));
        _running.ForEach(entry => entry.Stop.Dispose());
    }
}
