using System.Diagnostics;
using System.Globalization;
using System.Runtime.InteropServices;

namespace SwarmOrleans.Campaign.Managers;

/// <summary>A manager on a machine of its own: a <c>swarmd</c> process with its disk and network, and whoever starts it again when it ends.</summary>
internal sealed partial class Machine : IAsyncDisposable
{
    private const int SigKill = 9;
    private const int SigTerm = 15;
    private const int SigCont = 18;
    private const int SigStop = 19;
    private static readonly TimeSpan RestartDelay = TimeSpan.FromSeconds(1);

    private readonly string[] _arguments;
    private readonly StreamWriter _log;
    private readonly CancellationTokenSource _stop = new();
    private readonly Lock _lock = new();
    private Process? _process;
    private Task _supervising = Task.CompletedTask;
    private bool _isDown;

    /// <param name="number">Its place in the network.</param>
    /// <param name="networkNamespace">File of its namespace.</param>
    /// <param name="disk">Where its state is.</param>
    /// <param name="directory">Where its socket and log are: a full disk must not make it unreachable.</param>
    /// <param name="arguments">The daemon's other arguments.</param>
    public Machine(int number, string networkNamespace, SmallDisk disk, string directory, params IEnumerable<string> arguments)
    {
        Name = string.Create(CultureInfo.InvariantCulture, $"m{number + 1}");
        (Number, Disk) = (number, disk);
        Socket = Path.Combine(directory, Name + ".sock");
        LogFile = Path.Combine(directory, Name + ".log");
        _log = new StreamWriter(LogFile) { AutoFlush = true };
        _arguments =
        [
            $"--net={networkNamespace}", Swarmd, "--state-dir", Path.Combine(disk.Path, "state"), "--hostname", Name, "--listen-control-api", Socket,
            "--listen-remote-api", Address, "--executor", "process", .. arguments,
        ];
    }

    /// <summary>The daemon, built beside this program.</summary>
    public static string Swarmd { get; } = Path.Combine(
        AppContext.BaseDirectory, "..", "..", "Node", Path.GetFileName(AppContext.BaseDirectory.TrimEnd(Path.DirectorySeparatorChar)), "swarmd");

    public int Number { get; }

    public string Name { get; }

    public SmallDisk Disk { get; }

    /// <summary>Its control socket.</summary>
    public string Socket { get; }

    public string LogFile { get; }

    /// <summary>Where other managers reach it.</summary>
    public string Address => VirtualNetwork.AddressOf(Number) + ":4242";

    /// <summary>How often it ended without being killed.</summary>
    public int Failures { get; private set; }

    /// <summary>How often it became the leader.</summary>
    public int Elections { get; private set; }

    /// <summary>Starts it, and again whenever it ends by itself.</summary>
    public void Start()
    {
        _isDown = false;
        _supervising = SuperviseAsync();
    }

    /// <summary>kill -9; it stays down until <see cref="Start"/>.</summary>
    public void Kill()
    {
        lock (_lock)
        {
            _isDown = true;
        }

        Signal(SigKill);
    }

    /// <summary>Waits until a killed process is gone.</summary>
    public Task EndedAsync() => _supervising;

    public void Suspend() => Signal(SigStop);

    public void Resume() => Signal(SigCont);

    public async ValueTask DisposeAsync()
    {
        lock (_lock)
        {
            _isDown = true;
        }

        await _stop.CancelAsync();
        Signal(SigCont);
        Signal(SigTerm);
        if (await Task.WhenAny(_supervising, Task.Delay(TimeSpan.FromSeconds(15))) != _supervising)
        {
            Signal(SigKill);
        }

        await _supervising;
        await _log.DisposeAsync();
        _stop.Dispose();
    }

    [LibraryImport("libc", EntryPoint = "kill")]
    private static partial int SysKill(int pid, int signal);

    private async Task SuperviseAsync()
    {
        while (Launch() is { } process)
        {
            await process.WaitForExitAsync();
            lock (_lock)
            {
                _process = null;
            }

            if (!_isDown)
            {
                Failures++;
                Write(string.Create(CultureInfo.InvariantCulture, $"=== ended by itself with code {process.ExitCode}"));
                await Task.Delay(RestartDelay, _stop.Token).ContinueWith(_ => { }, TaskScheduler.Default);
            }

            process.Dispose();
        }
    }

    // Null when it is to stay down.
    private Process? Launch()
    {
        // nsenter becomes the daemon: the process id is the daemon's.
        var start = new ProcessStartInfo("nsenter") { RedirectStandardOutput = true, RedirectStandardError = true };
        foreach (var argument in _arguments)
        {
            start.ArgumentList.Add(argument);
        }

        var process = new Process { StartInfo = start };
        process.OutputDataReceived += (_, e) => Write(e.Data);
        process.ErrorDataReceived += (_, e) => Write(e.Data);
        lock (_lock)
        {
            if (_isDown)
            {
                process.Dispose();
                return null;
            }

            process.Start();
            _process = process;
        }

        process.BeginOutputReadLine();
        process.BeginErrorReadLine();
        return process;
    }

    private void Signal(int signal)
    {
        lock (_lock)
        {
            if (_process is { } process)
            {
                _ = SysKill(process.Id, signal);
            }
        }
    }

    private void Write(string? line)
    {
        lock (_log)
        {
            if (line is not null && _log.BaseStream is { CanWrite: true })
            {
                Elections += line.Contains("became the Raft leader in term", StringComparison.Ordinal) ? 1 : 0;
                _log.WriteLine(line);
            }
        }
    }
}
