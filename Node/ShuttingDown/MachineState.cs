using System.ComponentModel;
using System.Diagnostics;
using Microsoft.Extensions.Logging;
using SwarmOrleans.Agent.History;
using SwarmOrleans.Daemon.Installation;

namespace SwarmOrleans.Daemon.ShuttingDown;

/// <summary>Tells a shutdown or boot of the machine from a stop or start of swarmd alone.</summary>
internal static partial class MachineState
{
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(5);

    /// <summary>Changes with each boot, also of a system container, which has the boot ID of its host.</summary>
    public static string Start { get; } = MachineBoot.Read().Id;

    /// <summary>False without systemd, or if that does not answer.</summary>
    public static async Task<bool> IsShuttingDownAsync(TimeProvider time, ILogger logger)
    {
        if (Systemctl.Find() is not { } program)
        {
            return false;
        }

        using var limit = new CancellationTokenSource(Timeout, time);
        try
        {
            var result = await Process.RunAndCaptureTextAsync(program, ["is-system-running"], limit.Token);
            return result.StandardOutput.Trim() == "stopping";
        }
        catch (Exception e) when (e is Win32Exception or OperationCanceledException)
        {
            LogUnknown(logger, e.Message);
            return false;
        }
    }

    [LoggerMessage(7053, LogLevel.Warning, "systemctl is-system-running failed, so no request is drained: {Cause}")]
    private static partial void LogUnknown(ILogger logger, string cause);
}
