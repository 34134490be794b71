using System.Globalization;
using Microsoft.Extensions.Logging;

namespace SwarmOrleans.Agent.Networks;

/// <summary>
/// Raises the limits of the kernel's ARP table to those of Docker's overlay driver. Each container has an entry for
/// every peer that it talks to, and all network namespaces share the default of 1,024.
/// </summary>
internal static partial class NeighborLimits
{
    /// <summary>Only the initial network namespace has this directory.</summary>
    public const string Sysctls = "/proc/sys/net/ipv4/neigh/default";

    private static readonly (string Name, long Value)[] Minimums =
        [("gc_thresh3", 65536), ("gc_thresh2", 49152), ("gc_thresh1", 8192)];

    /// <summary>Leaves higher limits as they are.</summary>
    public static void Raise(string directory, ILogger logger)
    {
        try
        {
            foreach (var (name, minimum) in Minimums)
            {
                var path = Path.Combine(directory, name);
                if (File.Exists(path) && long.Parse(File.ReadAllText(path), CultureInfo.InvariantCulture) < minimum)
                {
                    File.WriteAllText(path, minimum.ToString(CultureInfo.InvariantCulture));
                }
            }
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            LogNotRaised(logger, e.Message);
        }
    }

    [LoggerMessage(6309, LogLevel.Warning, "cannot raise the limits of the neighbor table: {Reason}")]
    private static partial void LogNotRaised(ILogger logger, string reason);
}
