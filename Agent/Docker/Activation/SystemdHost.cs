using System.ComponentModel;
using System.Diagnostics;
using SwarmOrleans.Agent.Linux;

namespace SwarmOrleans.Agent.Docker;

/// <summary>Asks this machine's <c>systemctl</c> and <c>/proc</c> about the engine's socket.</summary>
internal sealed class SystemdHost(string systemctl, TimeProvider time) : IActivationHost
{
    private const string ListeningFlags = "00010000";

    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(5);
    private static readonly string[] Programs = ["/usr/bin/systemctl", "/bin/systemctl"];

    /// <summary>Null on a machine that systemd does not run.</summary>
    public static SystemdHost? Find(TimeProvider time) =>
        Directory.Exists("/run/systemd/system") && Array.Find(Programs, File.Exists) is { } program
            ? new SystemdHost(program, time)
            : null;

    public async Task<DockerUnits?> ShowUnitsAsync(CancellationToken cancellationToken)
    {
        using var limit = new CancellationTokenSource(Timeout, time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(limit.Token, cancellationToken);
        try
        {
            var result = await Process.RunAndCaptureTextAsync(systemctl, DockerUnits.Query, either.Token);
            return result.ExitStatus.ExitCode == 0 ? new DockerUnits(result.StandardOutput) : null;
        }
        catch (Exception e) when (e is Win32Exception || limit.IsCancellationRequested)
        {
            return null;
        }
    }

    public IReadOnlyList<long> ListenersAt(string path)
    {
        var inodes = new List<long>();
        foreach (var line in (ProcFile.Read("/proc/net/unix") ?? "").Split('\n'))
        {
            var columns = line.Split(' ', 8, StringSplitOptions.RemoveEmptyEntries);
            if (columns is [_, _, _, ListeningFlags, _, _, var inode, var bound] && DockerUnits.IsSamePath(bound, path))
            {
                inodes.Add(ProcFile.Number(inode) ?? 0);
            }
        }

        return inodes;
    }

    public Func<bool>? WatchListener(int processId, IReadOnlyList<long> inodes)
    {
        var targets = inodes.Select(inode => $"socket:[{inode}]").ToList();
        try
        {
            // A listing of "fd" would follow each link, and hang at a file on a dead NFS server.
            foreach (var info in Directory.EnumerateFileSystemEntries($"/proc/{processId}/fdinfo"))
            {
                var link = $"/proc/{processId}/fd/{Path.GetFileName(info)}";
                if (TargetOf(link) is { } target && targets.Contains(target))
                {
                    return () => TargetOf(link) == target;
                }
            }
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            // The process has exited, or belongs to another user.
        }

        return null;
    }

    private static string? TargetOf(string link)
    {
        try
        {
            return new FileInfo(link).LinkTarget;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return null;
        }
    }
}
