using System.ComponentModel;
using System.Diagnostics;
using SwarmOrleans.Cli.Platform;
using SwarmOrleans.Utilities.Processes;

namespace SwarmOrleans.Cli.Commands.Images;

/// <summary>Docker's credential helpers: programs <c>docker-credential-…</c> that keep what <c>docker login</c> is given.</summary>
internal static class CredentialHelper
{
    private const string NotFound = "credentials not found";

    /// <returns>The entry as JSON; null when the helper has none for the registry.</returns>
    /// <exception cref="CommandException">The helper is missing or fails.</exception>
    public static async Task<string?> AskAsync(string name, string registry, CancellationToken cancellationToken)
    {
        var program = $"docker-credential-{name}";
        var start = new ProcessStartInfo(program, ["get"])
        {
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
        };
        try
        {
            using var helper = Process.Start(start)!;
            await helper.CompleteInputAsync(registry, cancellationToken);
            var (output, errors) = await helper.ReadAllTextAsync(cancellationToken);
            await helper.WaitForExitAsync(cancellationToken);
            return helper.ExitCode == 0 ? output
                : output.Contains(NotFound, StringComparison.OrdinalIgnoreCase) ? null
                : throw new CommandException($"--with-registry-auth: {program} failed: {(output + errors).Trim()}");
        }
        catch (Win32Exception e)
        {
            throw new CommandException($"--with-registry-auth: cannot start credential helper {program}: {e.Message}");
        }
    }
}
