using static SwarmOrleans.Restic.ResticCommand;

namespace SwarmOrleans.Restic;

/// <summary>
/// Lists and removes the locks of a repository (BAK-23). restic cannot remove a chosen lock. <c>restic unlock</c>
/// removes the expired ones, and those with its own host name whose process does not take a SIGHUP. So it runs in
/// namespaces of its own, where it has the host name of the dead locks, and no process is there to be signalled.
/// </summary>
internal sealed class ResticLocks(ResticLauncher launcher, TimeProvider time) : IRepositoryLocks
{
    private const string NoMachine = "swarmd.invalid";
    private const int MaxAttempts = 3;
    private const int MaxHostnameLength = 64;

    private static readonly Lazy<Task<bool>> HasNamespaces = new(ProbeAsync);

    /// <summary>The host names under which restic removes dead locks, and no live one.</summary>
    public static List<string> HostnamesFor(
        IEnumerable<RepositoryLock> dead, IEnumerable<RepositoryLock> live, DateTimeOffset now) =>
    [
        .. dead.Select(held => HasExpired(held, now) ? NoMachine : held.Hostname)
            .Except(live.Select(held => held.Hostname))
            .Where(name => name.Length <= MaxHostnameLength && !name.Any(char.IsControl)),
    ];

    public async Task<IReadOnlyList<RepositoryLock>> ListAsync(CancellationToken cancellationToken) =>
        await ReadAsync(await ListIdsAsync(cancellationToken), cancellationToken);

    public async Task RemoveAsync(IReadOnlyCollection<RepositoryLock> abandoned, CancellationToken cancellationToken)
    {
        var ids = await ListIdsAsync(cancellationToken);
        for (var attempt = 0; attempt < MaxAttempts; attempt++)
        {
            var locks = await ReadAsync(ids, cancellationToken);
            var now = time.GetUtcNow();
            var dead = locks.FindAll(held => abandoned.Contains(held)
                || HasExpired(held, now)
                || RunNote.HasEnded(launcher.CacheRoot, launcher.Location, held));
            if (dead.Count == 0)
            {
                return;
            }

            var known = ids;
            ids = await ListIdsAsync(cancellationToken);
            if (!ids.Except(known).Any())
            {
                await UnlockAsync(dead, [.. locks.Except(dead)], cancellationToken);
                return;
            }
        }
    }

    private static bool HasExpired(RepositoryLock held, DateTimeOffset now) =>
        now - held.Time > RepositoryLock.Lifetime;

    private static string[] NamespacesWith(string hostname) =>
    [
        "unshare", "--uts", "--pid", "--fork", "--kill-child",
        "sh", "-c", """printf '%s\n' "$0" > /proc/sys/kernel/hostname && exec "$@" """, hostname,
    ];

    private static async Task<bool> ProbeAsync() =>
        await Programs.TryAsync([.. NamespacesWith(NoMachine), "true"], CancellationToken.None) is not null;

    private async Task UnlockAsync(
        List<RepositoryLock> dead, List<RepositoryLock> live, CancellationToken cancellationToken)
    {
        if (await HasNamespaces.Value.WaitAsync(cancellationToken))
        {
            foreach (var hostname in HostnamesFor(dead, live, time.GetUtcNow()))
            {
                var command = Quick("unlock") with { Wrapper = NamespacesWith(hostname) };
                await launcher.RunAsync(command, cancellationToken);
            }
        }
        else if (live.Count == 0)
        {
            // Only root has namespaces. Beside a dead lock, nobody can have taken an exclusive one since the listing.
            await launcher.RunAsync(Quick("unlock", "--remove-all"), cancellationToken);
        }
    }

    private async Task<string[]> ListIdsAsync(CancellationToken cancellationToken)
    {
        var output = await launcher.RunAsync(Quick("list", "locks", "--no-lock", "--quiet"), cancellationToken);
        return output.Split('\n', StringSplitOptions.RemoveEmptyEntries);
    }

    private async Task<List<RepositoryLock>> ReadAsync(string[] ids, CancellationToken cancellationToken)
    {
        var locks = new List<RepositoryLock>();
        foreach (var id in ids)
        {
            var command = Quick("cat", "lock", "--no-lock", "--quiet", id);
            await using var process = await launcher.StartAsync(command, cancellationToken);
            try
            {
                locks.Add(ResticOutput.LockOf(await process.FinishAsync()));
            }
            catch (ResticException e) when (e.Error == ResticError.Other && IsGoneOrCorrupt(e, process))
            {
                // Its owner has just released or renewed it, or has died while writing it.
            }
        }

        return locks;
    }

    private static bool IsGoneOrCorrupt(ResticException error, ResticProcess process) =>
        process.Errors.IsAboutData || error.Message.Contains("no matching ID", StringComparison.Ordinal);
}
