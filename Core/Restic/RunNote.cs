using System.Globalization;
using System.Security.Cryptography;
using System.Text;

namespace SwarmOrleans.Restic;

/// <summary>
/// An empty file which says that this machine has started a restic that takes a lock. It outlasts a crash, and tells
/// the lock that the process has left from a live one of another machine with the same host name (BAK-23).
/// </summary>
internal sealed class RunNote(string path)
{
    private const string Folder = "restic-runs";

    private static readonly TimeSpan MaxAge = TimeSpan.FromDays(1);

    /// <summary>Null if it cannot be written. A lock that the process leaves then stays until it expires.</summary>
    public static RunNote? Write(string root, string repository, int processId)
    {
        try
        {
            CacheDirectory.CreatePrivate(Path.Combine(root, Folder));
            using var file = File.Create(PathOf(root, repository, Environment.MachineName, processId));
            file.Flush(flushToDisk: true);
            return new RunNote(file.Name);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return null;
        }
    }

    /// <summary>Whether a lock is of a restic that this machine has started, and that no longer runs.</summary>
    public static bool HasEnded(string root, string repository, RepositoryLock held) =>
        File.Exists(PathOf(root, repository, held.MachineName, held.ProcessId)) && !RunsRestic(held.ProcessId);

    /// <summary>Deletes the old notes of processes that have ended.</summary>
    public static void CleanUp(string root, DateTimeOffset now)
    {
        try
        {
            foreach (var file in new DirectoryInfo(Path.Combine(root, Folder)).GetFiles())
            {
                var isRunning = int.TryParse(file.Extension.TrimStart('.'), CultureInfo.InvariantCulture, out var id)
                    && RunsRestic(id);
                if (!isRunning && (now.UtcDateTime - file.LastWriteTimeUtc).Duration() > MaxAge)
                {
                    file.Delete();
                }
            }
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            // There are none, or the next clean-up deletes them.
        }
    }

    public void End(bool mayHaveLeftLock)
    {
        try
        {
            if (!mayHaveLeftLock)
            {
                File.Delete(path);
            }
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            // A clean-up deletes it.
        }
    }

    private static string PathOf(string root, string repository, string machineName, int processId)
    {
        var hash = Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes($"{machineName} {repository}")));
        return Path.Combine(root, Folder, string.Create(CultureInfo.InvariantCulture, $"{hash}.{processId}"));
    }

    private static bool RunsRestic(int processId)
    {
        try
        {
            var name = File.ReadAllText(string.Create(CultureInfo.InvariantCulture, $"/proc/{processId}/comm"));
            return name.StartsWith("restic", StringComparison.Ordinal);
        }
        catch (IOException)
        {
            return false;
        }
    }
}
