using System.Diagnostics;
using SwarmOrleans.Utilities.Processes;

namespace SwarmOrleans.Agent.Networks;

/// <summary>Runs the scripts that configure the host's networking.</summary>
internal interface IShell
{
    /// <returns>The standard output.</returns>
    /// <exception cref="NetworkException">The script failed.</exception>
    Task<string> RunAsync(string script, CancellationToken cancellationToken);
}

/// <summary>The host's networking could not be configured.</summary>
internal sealed class NetworkException(string message) : IOException(message);

/// <summary><c>sh -e</c>. Scripts get the router's namespace as <c>$so</c>, the WireGuard device as <c>$wg</c> and its key file as <c>$key</c>.</summary>
internal sealed class Shell(string keyFile = "") : IShell
{
    private const string SystemPath = "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin";

    // An error ends up in task statuses, and nft repeats whole input lines.
    private const int MaxError = 600;

    /// <summary>True when scripts find the program.</summary>
    public static bool Has(string program) => SystemPath.Split(':').Any(directory => File.Exists(Path.Combine(directory, program)));

    public async Task<string> RunAsync(string script, CancellationToken cancellationToken)
    {
        var start = new ProcessStartInfo("/bin/sh", ["-e"])
        {
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
        };
        start.Environment["so"] = HostNames.Router;
        start.Environment["wg"] = HostNames.WireGuardDevice;
        start.Environment["key"] = keyFile;
        start.Environment["PATH"] = SystemPath;

        // A script is never interrupted: that would leave the router half configured.
        using var shell = Process.Start(start)!;
        var input = shell.CompleteInputAsync(script, CancellationToken.None);
        var (output, errors) = await shell.ReadAllTextAsync(CancellationToken.None);
        await Task.WhenAll(input, shell.WaitForExitAsync(CancellationToken.None));
        var error = errors.Trim().ReplaceLineEndings("; ");
        if (shell.ExitCode != 0)
        {
            throw new NetworkException(
                error.Length > 0 ? error[..Math.Min(error.Length, MaxError)] : $"exit code {shell.ExitCode}");
        }

        cancellationToken.ThrowIfCancellationRequested();
        return output;
    }
}
