using System.Globalization;

namespace SwarmOrleans.Lab.Hosts;

/// <summary>A background program on a host. It can be started again, and appends to one log.</summary>
public sealed class HostProcess
{
    // The files are in the host's /run, so a power cut removes them.
    private const string Supervisor = """
        files=$1
        shift
        (echo $BASHPID > "$files.new" && mv "$files.new" "$files.pid" && exec "$@")
        status=$?
        echo "lab: exit status $status"
        echo $status > "$files.new" && mv "$files.new" "$files.status"
        """;

    private const string Detach = """log=$1; shift; setsid --fork "$@" >> "$log" 2>&1 < /dev/null""";

    private readonly Host _host;
    private readonly string _name;

    internal HostProcess(Host host, string name)
    {
        _host = host;
        _name = name;
        LogFile = Path.Combine(host.Lab.LogDirectory, $"{host.Name}-{name}.log");
    }

    public string LogFile { get; }

    /// <summary>The output of all its runs.</summary>
    public string Log => File.Exists(LogFile) ? File.ReadAllText(LogFile) : "";

    public bool IsRunning => Read("pid") is not null && ExitCode is null;

    /// <summary>Null unless it has exited since the host booted.</summary>
    public int? ExitCode => Read("status");

    internal bool WasStarted { get; private set; }

    private string Files => $"/run/lab-{_name}";

    /// <summary>Sends SIGKILL, and waits for the exit.</summary>
    public Task KillAsync() => EndAsync("KILL");

    /// <summary>Sends SIGTERM, and waits for the exit.</summary>
    public Task StopAsync() => EndAsync("TERM");

    /// <summary>Suspends the process. Its connections stay open.</summary>
    public Task FreezeAsync() => SignalAsync("STOP");

    public Task ThawAsync() => SignalAsync("CONT");

    /// <summary>Sends a signal, unless the process has exited.</summary>
    /// <param name="signal">A name such as HUP.</param>
    public async Task SignalAsync(string signal)
    {
        if (IsRunning)
        {
            var id = Read("pid");
            await _host.RunAsync("bash", "-c", $"kill -{signal} {id} || [ ! -e /proc/{id} ]");
        }
    }

    public async Task<int> WaitForExitAsync(int seconds = 120)
    {
        await Wait.UntilAsync($"{_name} on {_host} exits", () => ExitCode is not null, seconds);
        return ExitCode!.Value;
    }

    internal async Task StartAsync(IEnumerable<string> command)
    {
        if (IsRunning)
        {
            throw new LabException($"{_name} is already running on {_host}");
        }

        File.Delete(_host.PathOf($"{Files}.pid"));
        File.Delete(_host.PathOf($"{Files}.status"));
        await _host.RunAsync("sh", ["-c", Detach, "sh", LogFile, "bash", "-c", Supervisor, "bash", Files, .. command]);
        WasStarted = true;
        await Wait.UntilAsync($"{_name} on {_host} starts", () => Read("pid") is not null);
    }

    private async Task EndAsync(string signal)
    {
        if (IsRunning)
        {
            await SignalAsync(signal);
            await WaitForExitAsync();
        }
    }

    private int? Read(string extension)
    {
        if (!_host.IsOn)
        {
            return null;
        }

        var file = _host.PathOf($"{Files}.{extension}");
        return File.Exists(file) ? int.Parse(File.ReadAllText(file), CultureInfo.InvariantCulture) : null;
    }
}
