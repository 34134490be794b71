using System.ComponentModel;
using System.Diagnostics;

namespace SwarmOrleans.Cli.Registries;

/// <summary>Docker's credential helpers: programs <c>docker-credential-…</c> that keep what <c>docker login</c> is given.</summary>
internal static class CredentialHelper
{
    private const string NotFound = "credentials not found";

    /// <returns>The entry as JSON; null when the helper has none for the registry.</returns>
    /// <exception cref="CommandException">The helper is missing or fails.</exception>
    public static async Task<string?> AskAsync(string name, string registry, CancellationToken cancellationToken)
    {
        var program = $"docker-credential-{name}";
        var start = new ProcessStartInfo(program, ["get"]) { RedirectStandardInput = true, RedirectStandardOutput = true, RedirectStandardError = true };
        try
        {
            using var process = Process.Start(start) ?? throw new CommandException($"--with-registry-auth: cannot start credential helper {program}");
            await process.StandardInput.WriteAsync(registry);
            process.StandardInput.Close();
            var errors = process.StandardError.ReadToEndAsync(cancellationToken);
            var output = await process.StandardOutput.ReadToEndAsync(cancellationToken);
            await process.WaitForExitAsync(cancellationToken);
            return process.ExitCode == 0 ? output
                : output.Contains(NotFound, StringComparison.OrdinalIgnoreCase) ? null
                : throw new CommandException($"--with-registry-auth: {program} failed: {(output + await errors).Trim()}");
        }
        catch (Win32Exception e)
        {
            throw new CommandException($"--with-registry-auth: cannot start credential helper {program}: {e.Message}");
        }
    }
}
