using Google.Protobuf.WellKnownTypes;
using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Backups;
using SwarmOrleans.Restic;
using SwarmOrleans.Store;

namespace SwarmOrleans.Silo.OffsiteBackups;

/// <summary>Checks, repairs and prunes repositories, and records their health (BAK-20).</summary>
internal sealed class RepositoryChecker(
    ISwarmStore store, TargetRepositories repositories, SeriesGuard series, BackupWrites writes, TimeProvider time)
{
    /// <summary>Returns when the next backup will not rely on data that is known to be lost.</summary>
    public async Task BeforeBackupAsync(BackupTarget target, string name, CancellationToken cancellationToken)
    {
        try
        {
            // A full read that exceeds the target's download limit would never end, and hold up every backup.
            var readsAll = BackupHealth.IsSuspect(store.Current, name) && !HealthOf(name).IsOverLimit;
            await InspectAsync(target, name, DataSubset.None, readsAll, cancellationToken);
        }
        catch (ResticException e) when (e.IsOverLimit)
        {
            await writes.UpdateAsync(target, name, record => record.Health.IsOverLimit = true, cancellationToken);
            throw;
        }
        catch (ResticException e) when (e.Error == ResticError.Other && !HealthOf(name).IsSuspect)
        {
            // An unchecked backup is better than none.
            await writes.UpdateAsync(target, name, record => record.Health.CheckError = e.Message, cancellationToken);
        }
    }

    /// <summary>A backup may have uploaded what damaged snapshots lacked.</summary>
    public async Task AfterBackupAsync(
        BackupTarget target, string name, SnapshotList list, CancellationToken cancellationToken)
    {
        var known = HealthOf(name).DamagedIds.Intersect(list.Ids).Except(list.IncompleteIds).ToList();
        var damaged = await repositories.Open(target, name).FindDamagedAsync(known, cancellationToken);
        await writes.UpdateAsync(target, name, record => Note(record.Health, list, damaged), cancellationToken);
    }

    /// <summary>Runs a scheduled or requested check, and records its end.</summary>
    /// <returns>Why it could not be completed; empty if it was.</returns>
    public async Task<string> RunAsync(BackupTarget target, string name, CancellationToken cancellationToken)
    {
        var request = BackupHealth.RecordsOf(store.Current, name).Find(r => r.CheckRequest is not null)?.CheckRequest;
        var error = "";
        var isOverLimit = false;
        try
        {
            await repositories.Turns.RunAsync(
                name, () => CheckAndPruneAsync(target, name, request, cancellationToken), cancellationToken);
        }
        catch (Exception e) when (!cancellationToken.IsCancellationRequested)
        {
            error = e.Message;
            isOverLimit = e is ResticException { IsOverLimit: true };
        }

        var now = time.GetUtcNow();
        await writes.UpdateAsync(target, name, End, cancellationToken);
        return error;

        void End(BackupRecord record)
        {
            record.Health.CheckedAt = now.ToTimestamp();
            record.Health.CheckError = error;
            record.Health.IsOverLimit = isOverLimit;
            record.Health.Checks += error.Length == 0 ? 1u : 0u;
            record.Health.WasInUse &= error.Length == 0;
            if (Equals(record.CheckRequest, request))
            {
                record.CheckRequest = null;
            }
        }
    }

    private static void Note(RepositoryHealth health, SnapshotList list, IEnumerable<string> damaged)
    {
        SeriesGuard.Note(health, list);
        health.DamagedIds.Clear();
        health.DamagedIds.AddRange(damaged);
    }

    private RepositoryHealth HealthOf(string name) => BackupHealth.Of(store.Current, name);

    private async Task CheckAndPruneAsync(
        BackupTarget target, string name, CheckRequest? request, CancellationToken cancellationToken)
    {
        await series.RequireOwnershipAsync(target, cancellationToken);
        var before = HealthOf(name);
        var parts = BackupHealth.PartsOf(store.Current, name);
        var data = new DataSubset((int)(before.Checks % parts) + 1, parts);
        var repository = repositories.Open(target, name);
        var exists = true;
        try
        {
            await InspectAsync(target, name, data, request is not null || before.IsSuspect, cancellationToken);
        }
        catch (ResticException e) when (e.Error == ResticError.NoRepository)
        {
            exists = false;
        }

        var list = await repositories.ReadAsync(target, name, cancellationToken);
        var damaged = HealthOf(name).DamagedIds.Intersect(list.Ids).ToList();

        // The user has not seen what this check has found, and the next backup may heal it.
        var unwanted = request is { RemoveDamaged: true } ? damaged.Intersect(before.DamagedIds) : [];
        var removed = list.IncompleteIds.Union(unwanted).ToList();
        await repository.ForgetAsync(removed, cancellationToken);
        damaged.RemoveAll(removed.Contains);
        var now = time.GetUtcNow();
        await writes.UpdateAsync(target, name, Record, cancellationToken);
        var isWhole = exists && damaged.Count == 0 && list.UnreadableIds.Count == 0;
        var isInUse = BackupHealth.MayBeUsedWithoutLock(store.Current, name, now);
        await writes.UpdateAsync(target, name, record => record.Health.WasInUse = isInUse, cancellationToken);
        if (isWhole && !isInUse)
        {
            await repositories.PruneAsync(target, name, cancellationToken);
        }

        void Record(BackupRecord record)
        {
            Note(record.Health, list, damaged);
            var isSettled = request is not null && before.DamagedIds.Count > 0 && damaged.Count == 0;
            if (isSettled && Equals(record.Health.DamagedAt, before.DamagedAt))
            {
                record.Health.Damage = "";
                record.Health.DamagedAt = null;
            }

            ReplaceIfLost(record, list, now);
        }
    }

    private void ReplaceIfLost(BackupRecord record, SnapshotList list, DateTimeOffset now)
    {
        if (record.LastGood?.Snapshot is not { } good || list.Complete.Any(s => s.Id == good.Id && !s.IsDamaged))
        {
            return;
        }

        var fate = list.Ids.Contains(good.Id) ? "is damaged" : "is missing or unreadable";
        record.VerifyError = $"snapshot {BackupNames.ShortId(good)} {fate}";
        record.VerifiedAt = null;
        record.Health.DamagedAt = now.ToTimestamp();
        if (record.Health.Damage.Length == 0)
        {
            record.Health.Damage = record.VerifyError;
        }

        // A half-recovered state must not become the latest one.
        if (!record.IsRequested && store.Current.Find<Recovery>(Recovery.RowId) is not { IsDone: false })
        {
            record.IsRequested = true;
            record.Run = "";
        }
    }

    // restic's check fails for as long as a damaged snapshot is kept, so only new damage starts a repair unasked.
    private async Task InspectAsync(
        BackupTarget target, string name, DataSubset data, bool isThorough, CancellationToken cancellationToken)
    {
        var repository = repositories.Open(target, name);
        var result = await repository.CheckAsync(isThorough ? DataSubset.All : data, cancellationToken);
        var now = time.GetUtcNow();
        IReadOnlyList<string> damaged = [];
        var isNew = false;
        if (result.Damage.Length > 0)
        {
            var list = await repository.ListAsync(cancellationToken);
            var known = HealthOf(name).DamagedIds.Intersect(list.Ids).ToList();
            isNew = result.FaultyPacks.Count > 0
                || known.Count + list.UnreadableIds.Count == 0
                || (await repository.FindDamagedAsync([.. list.Ids.Except(known)], cancellationToken)).Count > 0;
            if (!isNew && !isThorough)
            {
                return;
            }

            await writes.UpdateAsync(target, name, BeginRepair, cancellationToken);
            await repositories.RepairAsync(target, name, cancellationToken);
            damaged = await repository.FindDamagedAsync([.. list.Ids], cancellationToken);
        }

        await writes.UpdateAsync(target, name, End, cancellationToken);

        void BeginRepair(BackupRecord record)
        {
            record.Health.IsSuspect = true;
            if (isNew)
            {
                record.Health.Damage = result.Damage;
                record.Health.DamagedAt = now.ToTimestamp();
            }
        }

        void End(BackupRecord record)
        {
            var hasReadAll = isThorough || isNew;
            record.Health.IsSuspect &= !hasReadAll;
            record.Health.DamagedIds.Clear();
            record.Health.DamagedIds.AddRange(damaged);
        }
    }
}
