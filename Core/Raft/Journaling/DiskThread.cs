namespace SwarmOrleans.Raft.Journaling;

/// <summary>
/// A thread for writes, which block it for as long as the disk wants. The pool has no more threads than there are cores: heartbeats would wait for one that a
/// disk blocks.
/// </summary>
internal sealed class DiskThread : IDisposable
{
    // Waited for with a monitor: a semaphore, as in a blocking collection, spins first, and took a tenth of a busy manager's time.
    private readonly Queue<Action> _writes = new();
    private bool _isEnding;

    public DiskThread() => new Thread(Run) { IsBackground = true, Name = "journal" }.Start();

    /// <summary>Does one thing after all that were asked for before.</summary>
    public Task RunAsync(Action write)
    {
        // Who waits goes on elsewhere, so that the next write can begin.
        var done = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        Add(() =>
        {
            try
            {
                write();
                done.SetResult();
            }
#pragma warning disable CA1031 // Whatever it is, it is told to whoever waits.
            catch (Exception e)
#pragma warning restore CA1031
            {
                done.SetException(e);
            }
        });
        return done.Task;
    }

    /// <summary>Ends the thread after what was asked for.</summary>
    public void Dispose()
    {
        lock (_writes)
        {
            _isEnding = true;
            Monitor.Pulse(_writes);
        }
    }

    private void Add(Action write)
    {
        lock (_writes)
        {
            if (_isEnding)
            {
                throw new InvalidOperationException("the journal's thread has ended");
            }

            _writes.Enqueue(write);
            Monitor.Pulse(_writes);
        }
    }

    private void Run()
    {
        while (Next() is { } write)
        {
            write();
        }
    }

    private Action? Next()
    {
        lock (_writes)
        {
            while (_writes.Count == 0 && !_isEnding)
            {
                Monitor.Wait(_writes);
            }

            return _writes.TryDequeue(out var write) ? write : null;
        }
    }
}
