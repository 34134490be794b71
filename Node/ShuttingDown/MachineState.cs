using System.ComponentModel;
using System.Diagnostics;

namespace SwarmOrleans.Daemon.ShuttingDown;

/// <summary>Tells a shutdown of the machine from a stop of swarmd alone.</summary>
internal static class MachineState
{
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(5);

    /// <summary>False without systemd, or if that does not answer.</summary>
    public static async Task<bool> IsShuttingDownAsync(TimeProvider time)
    {
        var start = new ProcessStartInfo("systemctl", ["is-system-running"])
        {
            RedirectStandardOutput = true,
            RedirectStandardError = true,
        };
        try
        {
            using var systemctl = Process.Start(start)!;
            var state = systemctl.StandardOutput.ReadLineAsync();
            return await state.WaitAsync(Timeout, time) == "stopping";
        }
        catch (Exception e) when (e is Win32Exception or TimeoutException)
        {
            return false;
        }
    }
}
