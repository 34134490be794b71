using SwarmOrleans.Agent.Linux;
using SwarmOrleans.Contracts.Databases;
using SwarmOrleans.Utilities.Retries;

namespace SwarmOrleans.Agent.Exec;

/// <summary>
/// Signals a command beside a PostgreSQL that is PID 1 (BAK-110). That server adopts orphans, and takes one that ends
/// with a signal or a status above 1 for a crashed backend. No order of signals avoids that: a shell goes on after its
/// child's death, and tar dies without collecting gzip. So all of the command's processes are held, those that it has
/// started exit with status 1, and only the command itself, whose parent is the runtime, gets the signal.
/// </summary>
internal sealed class CommandEnding
{
    private const int HarmlessStatus = 1;
    private const int MaxStopPolls = 10;
    private const int StandardInput = 0;
    private const int StandardOutput = 1;

    private static readonly Backoff Polls = new(TimeSpan.FromMilliseconds(1), TimeSpan.FromMilliseconds(250));

    private readonly int _leader;
    private readonly Dictionary<int, TracedThread> _threads = [];
    private readonly Dictionary<int, int> _owners = [];

    private CommandEnding(int leader) => _leader = leader;

    public static bool IsNeededIn(string containerId) => ProcessStatus.ReadAll().Exists(process => process.IsInit
        && DatabaseKind.Postgres.Programs.Contains(process.Name)
        && ContainerChannels.IsVisible(process.Id, containerId));

    /// <summary>Signals the leader of a session. False, with nothing ended, if its processes cannot be held.</summary>
    public static Task<bool> SignalAsync(int leader, int signal) => Task.Factory.StartNew(
        () => new CommandEnding(leader).Run(signal),
        CancellationToken.None,
        TaskCreationOptions.LongRunning | TaskCreationOptions.RunContinuationsAsynchronously,
        TaskScheduler.Default);

    // A process that ignores the signal stays, as under nohup, unless the end of its reader would kill it.
    private static HashSet<int> ReachedBy(int signal, List<ProcessStatus> processes)
    {
        var reached = processes.FindAll(process => !process.Ignores(signal));
        for (var index = 0; index < reached.Count; index++)
        {
            if (reached[index].ReadPipe(StandardInput) is { } pipe)
            {
                reached.AddRange([.. processes.Except(reached).Where(other => other.ReadPipe(StandardOutput) == pipe)]);
            }
        }

        return [.. reached.Select(process => process.Id)];
    }

    private bool Run(int signal)
    {
        var isHeld = TryHoldAll(out var processes);
        var maySignal = isHeld || processes.TrueForAll(process => process.Id == _leader);
        if (isHeld)
        {
            var ending = ReachedBy(signal, processes);
            ending.Remove(_leader);
            End([.. _threads.Where(thread => ending.Contains(_owners[thread.Key])).Select(thread => thread.Value)]);
        }

        if (maySignal && processes.Exists(process => process.Id == _leader))
        {
            UnixSignals.Send(_leader, signal);
        }

        foreach (var thread in _threads.Values.Where(thread => !thread.HasExited))
        {
            thread.Release();
        }

        return maySignal;
    }

    // A process can start another one until it has stopped.
    private bool TryHoldAll(out List<ProcessStatus> processes)
    {
        while (true)
        {
            var known = _threads.Count;
            processes = ProcessStatus.ReadAll().FindAll(process => process.Session == _leader);
            if (!processes.TrueForAll(TryHold))
            {
                return false;
            }

            if (_threads.Count == known)
            {
                return true;
            }

            AwaitStops();
        }
    }

    private bool TryHold(ProcessStatus process)
    {
        foreach (var id in process.ReadThreads().Where(id => !_threads.ContainsKey(id)))
        {
            if (TracedThread.Hold(id) is not { } thread)
            {
                return false;
            }

            _threads[id] = thread;
            _owners[id] = process.Id;
        }

        return true;
    }

    // The wait is limited, because a thread in vfork(2) stops only after its child has gone on.
    private void AwaitStops()
    {
        var delay = Polls.First;
        for (var poll = 0; poll < MaxStopPolls && _threads.Values.Any(thread => thread.IsRunning); poll++)
        {
            delay = PollAfter(delay);
        }
    }

    // The wait has no limit, because a paused container goes on later.
    private void End(List<TracedThread> threads)
    {
        var delay = Polls.First;
        while (threads.Exists(thread => !thread.HasExited))
        {
            foreach (var thread in threads)
            {
                thread.StepToExit(HarmlessStatus);
            }

            delay = PollAfter(delay);
        }
    }

    private TimeSpan PollAfter(TimeSpan delay)
    {
        Thread.Sleep(delay);
        foreach (var thread in _threads.Values)
        {
            thread.Poll();
        }

        return Polls.After(delay);
    }
}
