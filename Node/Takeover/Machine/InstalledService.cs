using System.Diagnostics;
using System.Text.RegularExpressions;

namespace SwarmOrleans.Daemon.Migrating;

/// <summary>Starts and stops this machine's swarmd: through the package's systemd unit, or through the operator's command.</summary>
/// <param name="stateDirectory">The state directory that the service must use.</param>
/// <param name="flag">The flag that sets <paramref name="command"/>.</param>
/// <param name="command">A shell command that returns once it has started or stopped swarmd; null for systemd.</param>
internal sealed partial class InstalledService(string stateDirectory, string flag, string? command)
{
    private const string Unit = "swarmd.service", UnitState = "/var/lib/swarmd", UnitOptions = "/etc/default/swarmd";

    public bool UsesSystemd => command is null;

    public string DefaultControlSocket => command is null ? "/run/swarmd.sock" : Path.Combine(stateDirectory, "swarmd.sock");

    /// <summary>Why the service cannot be controlled; null if it can.</summary>
    public async Task<string?> FindProblemAsync(CancellationToken cancellationToken) =>
        command is not null ? null
        : !Directory.Exists("/run/systemd/system") || await RunAsync($"systemctl cat {Unit} > /dev/null 2>&1", cancellationToken) != 0
            ? $"{Unit} is not installed under systemd; install the package, or set {flag}"
        : stateDirectory != UnitState ? $"{Unit} uses {UnitState}, not --state-dir {stateDirectory}; set {flag}"
        : null;

    /// <summary>An option of the unit that contradicts the node that a migration sets up; null if there is none.</summary>
    public string? FindConflict() => command is null && File.Exists(UnitOptions) && ConflictIn(File.ReadAllText(UnitOptions)) is { } option
        ? $"{UnitOptions} sets {option}; remove it, because the node takes its state and addresses from Docker"
        : null;

    public static string? ConflictIn(string options)
    {
        var match = ConflictingOption().Match(options.ReplaceLineEndings("\n"));
        return match.Success ? match.Groups[1].Value : null;
    }

    public Task StartAsync(CancellationToken cancellationToken) => RequireAsync(command ?? $"systemctl enable --now --quiet {Unit}", cancellationToken);

    public Task StopAsync(CancellationToken cancellationToken) => RequireAsync(command ?? $"systemctl disable --now --quiet {Unit}", cancellationToken);

    private static async Task RequireAsync(string line, CancellationToken cancellationToken)
    {
        if (await RunAsync(line, cancellationToken) is not 0 and var status)
        {
            throw new MigrationException($"\"{line}\" exited with status {status}");
        }
    }

    // A cancellation ends only the wait: the command may be stopping or starting the engine.
    private static async Task<int> RunAsync(string line, CancellationToken cancellationToken)
    {
        using var shell = Process.Start("/bin/sh", ["-c", line]);
        return (await shell.WaitForExitStatusAsync(cancellationToken)).ExitCode;
    }

    [GeneratedRegex("""^[^#\n]*?[\s"'=](--(?:state-dir|join-addr|listen-remote-api|advertise-remote-api|force-new-cluster)|-d)[\s"'=]""", RegexOptions.Multiline)]
    private static partial Regex ConflictingOption();
}
