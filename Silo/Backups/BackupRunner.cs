using Google.Protobuf.WellKnownTypes;
using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Backups;
using SwarmOrleans.Restic;
using SwarmOrleans.Store;

namespace SwarmOrleans.Silo.OffsiteBackups;

/// <summary>Carries out backups.</summary>
internal interface IBackupRunner
{
    /// <summary>Backs up the units of a job, and returns an outcome for each, in their order.</summary>
    Task<IReadOnlyList<BackupOutcome>> RunAsync(
        BackupTarget target, IReadOnlyList<BackupUnit> job, DateTimeOffset start, CancellationToken cancellationToken);
}

/// <summary>A backup is good once this manager has found its complete snapshot on the target (BAK-3).</summary>
internal sealed class BackupRunner(
    ISwarmStore store,
    TargetRepositories repositories,
    IBackupAgents agents,
    IClusterUploads uploads,
    StoppedBackups stopped,
    RepositoryChecker checker,
    SeriesGuard guard,
    TimeProvider time) : IBackupRunner
{
    public async Task<IReadOnlyList<BackupOutcome>> RunAsync(
        BackupTarget target, IReadOnlyList<BackupUnit> job, DateTimeOffset start, CancellationToken cancellationToken)
    {
        var outcomes = await AttemptAsync(target, job, start, isFallback: false, cancellationToken);
        var now = time.GetUtcNow();
        var files = FallbackBackups.JobAfter(store.Current, job[0], outcomes[0].Result is not null, now);
        if (files.Count == 0)
        {
            return outcomes;
        }

        var parts = await AttemptAsync(target, files, now, isFallback: true, cancellationToken);
        return [outcomes[0] with { Fallback = parts.FirstOrDefault(part => part.Result is null, parts[0]) }];
    }

    private async Task<IReadOnlyList<BackupOutcome>> AttemptAsync(
        BackupTarget target,
        IReadOnlyList<BackupUnit> job,
        DateTimeOffset start,
        bool isFallback,
        CancellationToken cancellationToken)
    {
        try
        {
            var run = store.Current.Find<BackupRecord>(job[0].Id)?.Run ?? "";
            return job[0].IsVolume
                ? await RunVolumesAsync(target, job, start, run, isFallback, cancellationToken)
                : await RunClusterAsync(target, job, start, run, cancellationToken);
        }
        catch (Exception e) when (BackupOutcome.IsExpected(e))
        {
            return [.. job.Select(_ => BackupOutcome.Of(e))];
        }
    }

    // The images come first, so that no state names an image that the target has not been given.
    private async Task<IReadOnlyList<BackupOutcome>> RunClusterAsync(
        BackupTarget target,
        IReadOnlyList<BackupUnit> job,
        DateTimeOffset start,
        string run,
        CancellationToken cancellationToken)
    {
        var view = await store.ReadAsync(cancellationToken);
        await guard.RequireOwnershipAsync(target, cancellationToken);
        var outcomes = new Dictionary<string, BackupOutcome>();
        foreach (var unit in job.OrderBy(unit => unit.Id == BackupNames.State))
        {
            try
            {
                var began = time.GetUtcNow();
                var snapshot = new BackupSnapshot
                {
                    Time = start.ToTimestamp(),
                    Owner = unit.Owner,
                    Series = BackupHealth.OwnSeries(view),
                    Run = run,
                };
                await PrepareAsync(target, unit, target.Password, cancellationToken);
                var repository = repositories.Open(target, unit.Repository);
                var upload = await uploads.UploadAsync(repository, unit, view, target, snapshot, cancellationToken);
                await repository.CompleteAsync(upload, cancellationToken);
                var result = new BackupResult
                {
                    Snapshot = snapshot,
                    AddedBytes = upload.AddedBytes,
                    Duration = (time.GetUtcNow() - began).ToDuration(),
                };
                outcomes[unit.Id] = await ConfirmAsync(target, unit, result, cancellationToken);
            }
            catch (Exception e) when (BackupOutcome.IsExpected(e))
            {
                outcomes[unit.Id] = BackupOutcome.Of(e);
            }
        }

        return [.. job.Select(unit => outcomes[unit.Id])];
    }

    private async Task<BackupCommand> PrepareVolumesAsync(
        BackupTarget target,
        IReadOnlyList<BackupUnit> job,
        DateTimeOffset start,
        string run,
        CancellationToken cancellationToken)
    {
        // A job that cannot run fails before it touches the target.
        BackupCommands.For(store.Current, job, target.Settings, start);
        await guard.RequireOwnershipAsync(target, cancellationToken);
        var passwords = new List<string>();
        foreach (var unit in job)
        {
            passwords.Add(await repositories.PasswordAsync(target, unit.Repository, cancellationToken));
            await repositories.Turns.RunAsync(
                unit.Repository, () => PrepareAsync(target, unit, passwords[^1], cancellationToken), cancellationToken);
        }

        // A repair may have taken long.
        var view = store.Current;
        var command = BackupCommands.For(view, job, target.Settings, time.GetUtcNow());
        command.Access = target.Access;
        command.CommandTimeout = BackupLimits.CommandTimeoutOf(job[0])?.ToDuration();
        foreach (var (item, password) in command.Items.Zip(passwords))
        {
            item.Password = password;
            item.Snapshot.Series = BackupHealth.OwnSeries(view);
            item.Snapshot.Run = run;
        }

        foreach (var (item, unit) in command.Items.Zip(job).Where(_ => command.Mode != BackupMode.Base))
        {
            var earlier = await EarlierAsync(target, unit, cancellationToken);
            BackupExpectations.Apply(item, view, unit, earlier, time.GetUtcNow());
        }

        return command;
    }

    // The store forgets a unit's backups when backups are turned off, and the target does not.
    private async Task<List<BackupSnapshot>> EarlierAsync(
        BackupTarget target, BackupUnit unit, CancellationToken cancellationToken)
    {
        if (BackupExpectations.KnownOf(store.Current.Find<BackupRecord>(unit.Id)) is { Count: > 0 } known)
        {
            return known;
        }

        var all = await repositories.ListAsync(target, unit.Repository, cancellationToken);
        return [.. all.Where(s => s.Owner == unit.Owner && s is { IsForeign: false, IsFallback: false, Wal: null })];
    }

    private async Task<IReadOnlyList<BackupOutcome>> RunVolumesAsync(
        BackupTarget target,
        IReadOnlyList<BackupUnit> job,
        DateTimeOffset start,
        string run,
        bool isFallback,
        CancellationToken cancellationToken)
    {
        var command = await PrepareVolumesAsync(target, job, start, run, cancellationToken);
        var view = store.Current;
        if (isFallback)
        {
            FallbackBackups.Mark(view, job[0], command);
        }

        var isStop = command.Mode == BackupMode.Stop;
        var reply = isStop
            ? await stopped.RunAsync(job, command, cancellationToken)
            : await agents.RunAsync(job[0].NodeId, command, cancellationToken);
        var limit = isStop ? BackupLimits.StopLimitOf(job).ToDuration() : command.PauseLimit;
        var duration = (time.GetUtcNow() - start).ToDuration();
        var outcomes = new List<BackupOutcome>();
        foreach (var (unit, item) in job.Zip(command.Items))
        {
            var answer = reply.Items.FirstOrDefault(answer => answer.Volume == item.Volume);
            if (answer is not { Error.Length: 0 })
            {
                outcomes.Add(
                    new BackupOutcome(null, answer?.Error ?? "its node has sent no result", reply.IsTransient));
                continue;
            }

            if (item.Bind is not null)
            {
                item.Snapshot.Lineage = answer.Lineage;
            }

            var result = new BackupResult
            {
                Snapshot = item.Snapshot,
                SkippedMounts = { answer.SkippedMounts },
                AddedBytes = answer.AddedBytes,
                Duration = duration,
                Pause = reply.Pause,
                PauseLimit = reply.Pause is null ? null : limit,
                Staging = reply.Staging,
                IsOnOwnDisk = reply.IsTargetBesideVolumes || (reply.IsTargetLocal && view.Count<Node>() == 1),
                Dump = command.Mode == BackupMode.Command ? DumpCommands.OriginOf(view, command, reply) : null,
            };
            var outcome = await ConfirmInTurnAsync(target, unit, result, cancellationToken);
            var warning = answer.DoubtCause.Length > 0 ? answer.DoubtCause : reply.Warning;
            outcomes.Add(outcome.Message.Length > 0 ? outcome : outcome with { Message = warning });
        }

        return outcomes;
    }

    private async Task PrepareAsync(
        BackupTarget target, BackupUnit unit, string password, CancellationToken cancellationToken)
    {
        var wasReady = await repositories.PrepareAsync(target, unit.Repository, password, cancellationToken);
        if (wasReady || store.Current.Find<BackupRecord>(unit.Id)?.LastGood is not null)
        {
            await checker.BeforeBackupAsync(target, unit.Repository, cancellationToken);
        }
    }

    private async Task<BackupOutcome> ConfirmInTurnAsync(
        BackupTarget target, BackupUnit unit, BackupResult result, CancellationToken cancellationToken)
    {
        BackupOutcome? outcome = null;
        await repositories.Turns.RunAsync(
            unit.Repository,
            async () => outcome = await ConfirmAsync(target, unit, result, cancellationToken),
            cancellationToken);
        return outcome!;
    }

    private async Task<BackupOutcome> ConfirmAsync(
        BackupTarget target, BackupUnit unit, BackupResult result, CancellationToken cancellationToken)
    {
        var repository = repositories.Open(target, unit.Repository);
        var snapshots = await repositories.ReadAsync(target, unit.Repository, cancellationToken);
        var asked = result.Snapshot;
        var series = snapshots.Complete
            .Where(s => s.Owner == asked.Owner && s.Lineage == asked.Lineage && s.Series == asked.Series)
            .Where(s => s.Mode != BackupMode.Wal)
            .ToList();
        var sameKind = series.FindAll(snapshot => snapshot.IsFallback == asked.IsFallback);
        if (sameKind.FindLast(snapshot => snapshot.Time.Seconds == asked.Time.Seconds) is not { } found)
        {
            return new BackupOutcome(null, $"the leader does not find the new snapshot at {target.Access.Url}");
        }

        var drops = SizeDrops.In(snapshots.Complete, time.GetUtcNow());
        result.Snapshot = found;
        result.Drop = SizeDrops.Of(found, drops);
        try
        {
            await checker.AfterBackupAsync(target, unit.Repository, snapshots, cancellationToken);
            var unwanted = FallbackBackups.ExpiredIn(store.Current, series, time.GetUtcNow());
            unwanted.AddRange(snapshots.IncompleteIds);
            if (unwanted.Count > 0)
            {
                await repository.ForgetAsync(unwanted, cancellationToken);
            }

            if (found is { IsFallback: false, Mode: not BackupMode.Base } && sameKind.Count > target.Settings.KeepLast)
            {
                var retention = RetentionGuard.Of(store.Current, unit, target.Settings, time.GetUtcNow());
                var expired = await repository.FindExpiredAsync(found, retention, cancellationToken);
                var forgotten = SizeDrops.Spare(expired, drops);
                forgotten.Remove(sameKind.FindLast(snapshot => snapshot.Doubt == BackupDoubt.None)?.Id ?? "");
                await repository.ForgetAsync(forgotten, cancellationToken);
                series.RemoveAll(snapshot => forgotten.Contains(snapshot.Id));
            }

            KnownSnapshots.Record(store.Current, result, series);
            return new BackupOutcome(result);
        }
        catch (ResticException e)
        {
            return new BackupOutcome(result, $"old ones cannot be removed: {e.Message}");
        }
    }
}
