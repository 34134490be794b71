using SwarmOrleans.Contracts;

namespace SwarmOrleans.Daemon.Starting;

/// <summary>
/// After a boot, holds back what the node's containers do not need until they run: the silo and the Docker API.
/// A container that fails, or an engine that is down, delays these only for a time that scales with the machine.
/// </summary>
internal sealed class ContainersFirst(TimeProvider time)
{
    private static readonly TimeSpan MaxDelay = TimeSpan.FromSeconds(20);
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(300);

    private readonly long _start = time.GetTimestamp();
    private readonly TaskCompletionSource _done = new(TaskCreationOptions.RunContinuationsAsynchronously);

    /// <summary>The containers that ran last and that the agent restarts itself. Other tasks need the silo.</summary>
    public static int CountExpected(IEnumerable<SwarmTask> stored) => stored.Count(task =>
        task.DesiredState == TaskState.Running && task.Spec.RestartsInPlace() && task.HasLiveContainer());

    /// <summary>Returns when the containers run, or after twice as long as the node has needed so far.</summary>
    public async Task WaitAsync(CancellationToken cancellationToken)
    {
        var limit = 2 * time.GetElapsedTime(_start);
        await _done.Task.WithinAsync(limit < MaxDelay ? limit : MaxDelay, time, cancellationToken);
        _done.TrySetResult();
    }

    /// <summary>Ends the wait once so many containers run.</summary>
    public async Task WatchAsync(
        int expected, Func<CancellationToken, Task<int?>> countRunning, CancellationToken cancellationToken)
    {
        // Without a quorum, nobody waits yet and no container starts.
        var begin = time.GetTimestamp();
        while (expected > 0 && !_done.Task.IsCompleted && time.GetElapsedTime(begin) < 3 * MaxDelay)
        {
            if (await countRunning(cancellationToken) >= expected)
            {
                break;
            }

            await _done.Task.WithinAsync(PollInterval, time, cancellationToken);
        }

        _done.TrySetResult();
    }
}
