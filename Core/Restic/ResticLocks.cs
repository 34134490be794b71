using System.Globalization;
using static SwarmOrleans.Restic.ResticCommand;

namespace SwarmOrleans.Restic;

/// <summary>
/// Lists and removes the locks of a repository (BAK-23). It never runs a plain <c>restic unlock</c>, which tests a lock
/// by sending SIGHUP to its process ID. After a reboot, another program may have that ID.
/// </summary>
internal sealed class ResticLocks(ResticLauncher launcher, TimeProvider time)
{
    // restic honours a lock for this long. Its owner renews it every five minutes.
    private static readonly TimeSpan Lifetime = TimeSpan.FromMinutes(30);

    /// <summary>Whether a lock has expired, or is of a process on this machine that no longer runs restic.</summary>
    public static bool IsStale(RepositoryLock held, DateTimeOffset now)
    {
        var isOfThisMachine = held.Hostname == Environment.MachineName;
        return now - held.Time > Lifetime || (isOfThisMachine && !RunsRestic(held.ProcessId));
    }

    /// <summary>It fails if a lock is released meanwhile.</summary>
    public async Task<IReadOnlyList<RepositoryLock>> ListAsync(CancellationToken cancellationToken)
    {
        var locks = new List<RepositoryLock>();
        foreach (var id in await ListIdsAsync(cancellationToken))
        {
            locks.Add(await ReadAsync(id, cancellationToken));
        }

        return locks;
    }

    public Task RemoveAllAsync(CancellationToken cancellationToken) =>
        launcher.RunAsync(Quick("unlock", "--remove-all"), cancellationToken);

    /// <summary>restic cannot remove single locks, so stale ones stay for as long as there is a live one.</summary>
    public async Task RemoveStaleAsync(CancellationToken cancellationToken)
    {
        var ids = await ListIdsAsync(cancellationToken);
        foreach (var id in ids)
        {
            if (!await IsStaleAsync(id, cancellationToken))
            {
                return;
            }
        }

        if (ids.Length > 0 && !(await ListIdsAsync(cancellationToken)).Except(ids).Any())
        {
            await RemoveAllAsync(cancellationToken);
        }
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

    private async Task<bool> IsStaleAsync(string id, CancellationToken cancellationToken)
    {
        try
        {
            return IsStale(await ReadAsync(id, cancellationToken), time.GetUtcNow());
        }
        catch (ResticException e) when (e.Error == ResticError.Other)
        {
            // Its owner has just released or renewed it.
            return false;
        }
    }

    private async Task<string[]> ListIdsAsync(CancellationToken cancellationToken)
    {
        var output = await launcher.RunAsync(Quick("list", "locks", "--no-lock", "--quiet"), cancellationToken);
        return output.Split('\n', StringSplitOptions.RemoveEmptyEntries);
    }

    private async Task<RepositoryLock> ReadAsync(string id, CancellationToken cancellationToken) => ResticOutput.LockOf(
        await launcher.RunAsync(Quick("cat", "lock", "--no-lock", "--quiet", id), cancellationToken));
}
