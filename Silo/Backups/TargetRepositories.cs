using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Backups;
using SwarmOrleans.Control.Calls;
using SwarmOrleans.Restic;
using SwarmOrleans.Store;

namespace SwarmOrleans.Silo.OffsiteBackups;

/// <summary>The repositories of a target as a manager uses them: it alone creates them and holds their keys.</summary>
internal sealed class TargetRepositories(IRepositories repositories, ISwarmStore store)
{
    /// <summary>By repository. Uploads of WAL take turns with the work that needs restic's exclusive lock.</summary>
    public KeyedGate Turns { get; } = new();

    /// <summary>The password that opens one volume's repository, and no other.</summary>
    public Task<string> PasswordAsync(BackupTarget target, string name, CancellationToken cancellationToken) =>
        repositories.DerivePasswordAsync(target.Password, name, cancellationToken);

    /// <summary>Opens a repository with the operator's password.</summary>
    public IRepository Open(BackupTarget target, string name) =>
        repositories.Open(target.Access, name, target.Password);

    /// <summary>The same with this manager's cache, which hides corrupt files.</summary>
    public IRepository OpenCached(BackupTarget target, string name) => Open(target, name).WithCache("leader");

    /// <summary>The complete snapshots; none if the target has no such repository.</summary>
    public async Task<IReadOnlyList<BackupSnapshot>> ListAsync(
        BackupTarget target, string name, CancellationToken cancellationToken) =>
        (await ReadAsync(target, name, cancellationToken)).Complete;

    /// <summary>All snapshots, of which the foreign, the damaged and the doubtful ones are marked.</summary>
    public Task<SnapshotList> ReadAsync(BackupTarget target, string name, CancellationToken cancellationToken) =>
        ReadAsync(Open(target, name), target, name, cancellationToken);

    /// <summary>The same from the cache. Only the last check or backup knows which snapshots are unreadable.</summary>
    public async Task<SnapshotList> ReadCachedAsync(
        BackupTarget target, string name, CancellationToken cancellationToken)
    {
        var list = await ReadAsync(OpenCached(target, name), target, name, cancellationToken);
        var unreadable = BackupHealth.Of(store.Current, name).UnreadableIds;
        return list with
        {
            Complete = [.. list.Complete.Where(snapshot => !unreadable.Contains(snapshot.Id))],
            UnreadableIds = [.. list.UnreadableIds.Union(unreadable)],
        };
    }

    /// <summary>Frees the space that no snapshot uses.</summary>
    public Task PruneAsync(BackupTarget target, string name, CancellationToken cancellationToken) =>
        DeleteDataAsync(target, name, Open(target, name).PruneAsync, cancellationToken);

    /// <summary>Takes damaged data out of the index.</summary>
    public Task RepairAsync(BackupTarget target, string name, CancellationToken cancellationToken) =>
        DeleteDataAsync(target, name, Open(target, name).RepairAsync, cancellationToken);

    /// <summary>Creates the repository of the state, or checks that the one that is there is this cluster's.</summary>
    /// <returns>Whether it was there.</returns>
    public async Task<bool> AdoptAsync(BackupTarget target, string clusterId, CancellationToken cancellationToken)
    {
        var state = Open(target, BackupNames.State);
        try
        {
            var snapshots = await state.ListAsync(cancellationToken);
            if (snapshots.Complete.FirstOrDefault(snapshot => snapshot.Owner != clusterId) is { } foreign)
            {
                throw UseCaseException.Precondition(
                    $"{target.Access.Url} has the backups of another swarm, {foreign.Owner}; choose another path, "
                    + "or bring that swarm back with \"swarmd recover\" on an empty machine");
            }

            if (snapshots.Series.Any(series => series > BackupHealth.OwnSeries(store.Current)))
            {
                throw SeriesGuard.Superseded(target);
            }

            return true;
        }
        catch (ResticException e) when (e.Error == ResticError.NoRepository)
        {
            await state.CreateAsync(cancellationToken);
            return false;
        }
    }

    /// <exception cref="UseCaseException">The target has backups that its retention would delete.</exception>
    public async Task RequireNoneExpiredAsync(
        BackupTarget target, DateTimeOffset now, CancellationToken cancellationToken)
    {
        foreach (var unit in BackupUnits.Of(store.Current).Where(unit => unit.Repository.Length > 0))
        {
            var snapshots = await ListAsync(target, unit.Repository, cancellationToken);
            var own = snapshots.Where(snapshot => snapshot.Owner == unit.Owner && !snapshot.IsFallback).ToList();
            if (own.Count <= target.Settings.KeepLast)
            {
                continue;
            }

            var repository = Open(target, unit.Repository);
            var retention = RetentionGuard.Of(store.Current, unit, target.Settings, now);
            var expired = await repository.FindExpiredAsync(own[^1], retention, cancellationToken);
            var lost = SizeDrops.Spare(expired, SizeDrops.In(own, now));
            if (lost.Count > 0)
            {
                throw UseCaseException.Precondition(
                    $"retention: it would delete {lost.Count} of the {own.Count} backups of {unit.Title} at "
                    + $"{target.Access.Url}; choose a longer one, or confirm it by giving all of --keep-last, "
                    + "--keep-daily, --keep-weekly and --keep-monthly");
            }
        }
    }

    /// <summary>
    /// Returns when the repository exists, has no stale lock, and <paramref name="password"/> opens it.
    /// </summary>
    /// <returns>Whether it was ready before.</returns>
    public async Task<bool> PrepareAsync(
        BackupTarget target, string name, string password, CancellationToken cancellationToken)
    {
        try
        {
            await repositories.Open(target.Access, name, password).Locks.RemoveAsync([], cancellationToken);
            return true;
        }
        catch (ResticException e) when (e.Error == ResticError.NoRepository)
        {
            await RequireTargetAsync(target, cancellationToken);
            await Open(target, name).CreateAsync(cancellationToken);
        }
        catch (ResticException e) when (e.Error == ResticError.WrongPassword && password != target.Password)
        {
            // An earlier attempt has ended between the creation and the key.
            await Open(target, name).Locks.RemoveAsync([], cancellationToken);
        }

        if (password != target.Password)
        {
            await Open(target, name).AddKeyAsync(password, cancellationToken);
        }

        return false;
    }

    private static SnapshotList Marked(SnapshotList list, StoreView view, string name)
    {
        var own = BackupHealth.OwnSeries(view);
        var earlier = list.Complete.Where(snapshot => snapshot.Series <= own).ToList();
        var eligible = BackupSeries.Eligible(earlier, BackupHealth.KnownSeries(view)).Select(s => s.Id).ToHashSet();
        var damaged = BackupHealth.Of(view, name).DamagedIds;
        var marked = list.Complete.Select(snapshot => new BackupSnapshot(snapshot)
        {
            Doubt = BackupDoubts.Of(snapshot),
            IsForeign = !eligible.Contains(snapshot.Id),
            IsDamaged = snapshot.IsDamaged || damaged.Any(id => id == snapshot.Id || id == snapshot.Contents?.FilesId),
        });
        return list with { Complete = [.. marked] };
    }

    private async Task<SnapshotList> ReadAsync(
        IRepository repository, BackupTarget target, string name, CancellationToken cancellationToken)
    {
        try
        {
            var list = await repository.ListAsync(cancellationToken);
            return Marked(list, store.Current, name);
        }
        catch (ResticException e) when (e.Error == ResticError.NoRepository)
        {
            await RequireTargetAsync(target, cancellationToken);
            return new SnapshotList([], []);
        }
    }

    // It is stored first, so that the next leader does not remove the lock of a restic that deletes data (BAK-23).
    private async Task DeleteDataAsync(
        BackupTarget target, string name, Func<CancellationToken, Task> delete, CancellationToken cancellationToken)
    {
        var writes = new BackupWrites(store);
        await writes.UpdateAsync(target, name, record => record.Health.OpenPrunes++, cancellationToken);
        try
        {
            await delete(cancellationToken);
        }
        catch (ResticException)
        {
            await writes.UpdateAsync(target, name, CloseOwn, cancellationToken);
            throw;
        }

        // It has had the exclusive lock, so no earlier prune still holds one.
        await writes.UpdateAsync(target, name, record => record.Health.OpenPrunes = 0, cancellationToken);

        static void CloseOwn(BackupRecord record) =>
            record.Health.OpenPrunes = Math.Max(record.Health.OpenPrunes, 1) - 1;
    }

    // Only "backup enable" begins a target. Otherwise a disk that is not mounted would get backups at its mount point.
    private async Task RequireTargetAsync(BackupTarget target, CancellationToken cancellationToken)
    {
        try
        {
            await Open(target, BackupNames.State).ListAsync(cancellationToken);
        }
        catch (ResticException e) when (e.Error == ResticError.NoRepository)
        {
            throw new ResticException(
                ResticError.Other,
                $"this manager finds no backups at {target.Access.Url}; make its disk or bucket available, "
                + "or begin again with \"swarmctl backup enable\"")
            {
                IsAboutRepository = false,
            };
        }
    }
}
