using System.ComponentModel;
using System.Diagnostics;
using System.Globalization;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.Proxy;

/// <summary>
/// A proxy outlives its agent. If the state directory is moved away or mounted over meanwhile, no agent can reach that
/// proxy again, and it would keep the ports with outdated routes.
/// </summary>
internal static class OrphanedProxies
{
    /// <summary>Kills the other proxies of this state directory and network namespace. False for none.</summary>
    public static bool Kill(string stateDirectory)
    {
        var hasKilled = false;
        foreach (var directory in Directory.EnumerateDirectories("/proc"))
        {
            var isProcess = int.TryParse(Path.GetFileName(directory), CultureInfo.InvariantCulture, out var id);
            if (isProcess && id != Environment.ProcessId)
            {
                hasKilled |= TryKill(id, stateDirectory);
            }
        }

        return hasKilled;
    }

    private static bool TryKill(int id, string stateDirectory)
    {
        try
        {
            var expected = $"\0{ProxyProtocol.Command}\0{stateDirectory}\0";
            var isProxy = File.ReadAllText($"/proc/{id}/cmdline").Contains(expected, StringComparison.Ordinal);
            if (!isProxy || NetworkOf(id) != NetworkOf(Environment.ProcessId))
            {
                return false;
            }

            using var process = Process.GetProcessById(id);
            process.Kill();
            return true;
        }
        catch (Exception e)
            when (e is IOException or UnauthorizedAccessException or ArgumentException or Win32Exception)
        {
            // The process has exited, or is another user's.
            return false;
        }
    }

    private static string? NetworkOf(int id) => new FileInfo($"/proc/{id}/ns/net").LinkTarget;
}
