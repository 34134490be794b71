using System.Diagnostics;
using SwarmOrleans.Agent.Linux;

namespace SwarmOrleans.Agent.Networks;

/// <summary>Starts the network daemon so that it outlives the agent.</summary>
internal interface IDaemonLauncher
{
    /// <summary>Where the operator finds the daemon's log.</summary>
    string Log { get; }

    Task StartAsync(CancellationToken cancellationToken);
}

/// <summary>Starts the systemd unit that <c>SWARMD_NETWORK_UNIT</c> names, or else a detached copy of this program.</summary>
internal sealed class DaemonLauncher(NetworkFiles files, IShell shell) : IDaemonLauncher
{
    /// <summary>Runtime settings for a small heap and few threads. The systemd unit has the same.</summary>
    public static readonly string[] Variables =
        ["DOTNET_GCgen0size=100000", "DOTNET_gcConcurrent=0", "DOTNET_EnableDiagnostics=0"];

    private readonly string? _unit = Environment.GetEnvironmentVariable("SWARMD_NETWORK_UNIT");

    // Read at once: the program's path is lost when an upgrade replaces the file.
    private readonly string[] _commandLine = CommandLineOf(files);

    public string Log => string.IsNullOrEmpty(_unit) ? files.DaemonLog : $"journalctl -u {_unit}";

    /// <summary>The command that runs this program.</summary>
    public static string[] ProgramLine() => [Environment.ProcessPath!, .. Environment.GetCommandLineArgs().Take(Path.GetFileName(Environment.ProcessPath) == "dotnet" ? 1 : 0)];

    public static string[] CommandLineOf(NetworkFiles files) => [.. ProgramLine(), NetworkDaemon.Command, NetworkDaemon.StateOption, files.StateDirectory, NetworkDaemon.ExitOption];

    /// <summary>Prepares the variables of a small copy of this program that systemd does not supervise.</summary>
    public static void SetEnvironment(ProcessStartInfo start)
    {
        start.Environment.Remove("NOTIFY_SOCKET");
        foreach (var variable in Variables.Select(text => text.Split('=')))
        {
            start.Environment[variable[0]] = variable[1];
        }
    }

    public Task StartAsync(CancellationToken cancellationToken)
    {
        if (!string.IsNullOrEmpty(_unit))
        {
            return shell.RunAsync("systemctl start -- \"$SWARMD_NETWORK_UNIT\"\n", cancellationToken);
        }

        var start = new ProcessStartInfo(_commandLine[0], _commandLine[1..]);
        SetEnvironment(start);
        DetachedProcess.Start(start, files.DaemonLog).Dispose();
        return Task.CompletedTask;
    }
}
