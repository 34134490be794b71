using SwarmOrleans.Security;

namespace SwarmOrleans.Daemon.Installation;

/// <summary>Ends the process when another node's state appears at the path of its state directory.</summary>
internal static class StateDirectoryWatch
{
    private static readonly TimeSpan Period = TimeSpan.FromSeconds(1);

    public static ITimer Start(StateDirectory state, TimeProvider time)
    {
        var isChecking = false;
        return time.CreateTimer(_ => Tick(), null, Period, Period);

        // On a disk that hangs, each tick would block one more thread.
        void Tick()
        {
            if (!Interlocked.Exchange(ref isChecking, true))
            {
                Check(state);
                Volatile.Write(ref isChecking, false);
            }
        }
    }

    private static void Check(StateDirectory state)
    {
        if (!state.IsReplaced())
        {
            return;
        }

        // A graceful shutdown would write and delete files by path, which are now the other state's.
        Console.Error.WriteLine(
            $"swarmd: state directory {state.Path} was replaced or mounted over; mount it before swarmd starts");
        Environment.Exit(1);
    }
}
