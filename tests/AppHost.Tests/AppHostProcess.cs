using System.Diagnostics;
using System.Runtime.InteropServices;
using System.Text.RegularExpressions;

namespace SwarmOrleans.Tests.AppHost;

/// <summary>The app host as a user starts it.</summary>
internal sealed partial class AppHostProcess : IDisposable
{
    public const int Interrupt = 2;
    public const int Kill = 9;
    public const int Terminate = 15;

    private static readonly TimeSpan WaitTimeout = TimeSpan.FromMinutes(5);

    private readonly Process _process;
    private readonly List<string> _lines = [];
    private readonly Lock _lock = new();

    private AppHostProcess(Process process) => _process = process;

    public string Output
    {
        get
        {
            lock (_lock)
            {
                return string.Join('\n', _lines);
            }
        }
    }

    /// <summary>The directory that the line for swarmctl names.</summary>
    public string StateDirectory => SocketLine().Match(Output).Groups[1].Value;

    public static AppHostProcess Start(params IEnumerable<string> arguments)
    {
        var own = new DirectoryInfo(AppContext.BaseDirectory.TrimEnd(Path.DirectorySeparatorChar));
        return StartProgram(Path.Combine(own.Parent!.Parent!.FullName, "AppHost", own.Name, "AppHost"), "/", arguments);
    }

    public static AppHostProcess StartProgram(string program, string directory, params IEnumerable<string> arguments)
    {
        // A test run in the background ignores SIGINT, and so would the programs it starts.
        var start = new ProcessStartInfo("env", ["--default-signal=INT,TERM", program, .. arguments]) { WorkingDirectory = directory, RedirectStandardOutput = true, RedirectStandardError = true };
        var started = new AppHostProcess(new Process { StartInfo = start });
        started._process.OutputDataReceived += (_, e) => started.Add(e.Data);
        started._process.ErrorDataReceived += (_, e) => started.Add(e.Data);
        started._process.Start();
        started._process.BeginOutputReadLine();
        started._process.BeginErrorReadLine();
        return started;
    }

    /// <summary>Waits until it has written a text.</summary>
    public async Task WritesAsync(string text)
    {
        var began = TimeProvider.System.GetTimestamp();
        while (!Output.Contains(text, StringComparison.Ordinal))
        {
            Assert.True(!_process.HasExited && TimeProvider.System.GetElapsedTime(began) < WaitTimeout, $"it does not write \"{text}\", but:\n{Output}");
            await Task.Delay(100, TestContext.Current.CancellationToken);
        }
    }

    public void Signal(int signal) => Assert.Equal(0, SysKill(_process.Id, signal));

    public async Task<int> EndsAsync()
    {
        using var timeout = CancellationTokenSource.CreateLinkedTokenSource(TestContext.Current.CancellationToken);
        timeout.CancelAfter(WaitTimeout);
        await _process.WaitForExitAsync(timeout.Token);
        return _process.ExitCode;
    }

    public void Dispose()
    {
        // "dotnet run" has the app host as a child.
        _process.Kill(entireProcessTree: true);
        _process.Dispose();
    }

    [GeneratedRegex("export SWARM_SOCKET=(.*)/sockets/swarm.sock")]
    private static partial Regex SocketLine();

    [LibraryImport("libc", EntryPoint = "kill")]
    private static partial int SysKill(int pid, int signal);

    private void Add(string? line)
    {
        lock (_lock)
        {
            _lines.Add(line ?? "");
        }
    }
}
