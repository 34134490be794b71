using System.ComponentModel;
using System.Diagnostics;
using System.Globalization;
using SwarmOrleans.Agent.Networks;
using SwarmOrleans.Agent.Volumes;
using SwarmOrleans.Contracts;
using SwarmOrleans.Utilities.Processes;

namespace SwarmOrleans.Agent.Backups;

/// <summary>Starts a <see cref="PauseWatchdog"/>.</summary>
internal interface IWatchdogLauncher
{
    /// <summary>Returns once it watches.</summary>
    Task<IWatchdog> StartAsync(IReadOnlyList<string> ids, TimeSpan limit, CancellationToken cancellationToken);
}

/// <summary>A watchdog. If it is disposed without being dismissed, it unpauses its containers.</summary>
internal interface IWatchdog : IDisposable
{
    void Dismiss();
}

/// <summary>Starts a copy of this program.</summary>
internal sealed class WatchdogLauncher(string[] program, string engineSocket, TimeProvider time) : IWatchdogLauncher
{
    private static readonly TimeSpan StartTimeout = TimeSpan.FromSeconds(30);

    public async Task<IWatchdog> StartAsync(
        IReadOnlyList<string> ids, TimeSpan limit, CancellationToken cancellationToken)
    {
        var milliseconds = ((long)limit.TotalMilliseconds).ToString(CultureInfo.InvariantCulture);
        var process = Start([.. program[1..], PauseWatchdog.Command, engineSocket, milliseconds, .. ids]);
        var watchdog = new Child(process);
        try
        {
            var line = process.StandardOutput.ReadLineAsync(cancellationToken).AsTask();
            var hasAnswered = await Task.WhenAny(line).WithinAsync(StartTimeout, time, cancellationToken);
            if (!hasAnswered || await line != PauseWatchdog.Ready)
            {
                throw new BackupException("the watchdog of the pause has not started", isTransient: true);
            }

            return watchdog;
        }
        catch
        {
            watchdog.Dismiss();
            watchdog.Dispose();
            throw;
        }
    }

    private Process Start(string[] arguments)
    {
        var start = new ProcessStartInfo(program[0], arguments)
        {
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
        };
        DaemonLauncher.SetEnvironment(start);
        try
        {
            return Process.Start(start)!;
        }
        catch (Win32Exception e)
        {
            throw new BackupException($"cannot start the watchdog of the pause: {e.Message}", isTransient: true);
        }
    }

    private sealed class Child(Process process) : IWatchdog
    {
        public void Dismiss()
        {
            try
            {
                process.StandardInput.BaseStream.Write(System.Text.Encoding.ASCII.GetBytes(PauseWatchdog.Done + "\n"));
            }
            catch (IOException)
            {
                // It has ended.
            }
        }

        public void Dispose() => process.DisposeWithPipes();
    }
}
