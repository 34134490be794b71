using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Backups;
using SwarmOrleans.Restic;
using SwarmOrleans.Store;
using Outcome = SwarmOrleans.Contracts.RestoreProgress.Types.Outcome;
using Stage = SwarmOrleans.Contracts.VolumeRestore.Types.Stage;
using Step = SwarmOrleans.Contracts.RestoreProgress.Types.Step;
using Verb = SwarmOrleans.Contracts.RestoreCommand.Types.Verb;

namespace SwarmOrleans.Silo.OffsiteBackups;

/// <summary>The I/O of restores. A job does one row's part of one step, and stores the result (BAK-6).</summary>
internal sealed class RestoreJobs(
    ISwarmStore store,
    TargetRepositories repositories,
    IRestoreAgents agents,
    BackupWrites backups,
    RestorePlanner planner,
    WalRestores wal,
    TimeProvider time)
{
    private static readonly TimeSpan RetryInterval = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan RetryWindow = TimeSpan.FromMinutes(1);

    /// <summary>Whether a job would do more than wait.</summary>
    public static bool HasWork(StoreView view, VolumeRestore row)
    {
        if (row.Progress is not null)
        {
            return RestoreCommands.DueFor(view, row) is not null;
        }

        var canBegin = row is { Stage: Stage.Waiting, TargetNodeId.Length: > 0 } && !AwaitsCheck(view, row);
        return canBegin || row.IsObsolete();
    }

    /// <returns>Its error; null if it has succeeded.</returns>
    public async Task<string?> RunAsync(VolumeRestore row, RowWrites rows, CancellationToken cancellationToken)
    {
        if (row.IsObsolete())
        {
            var abandoned = VolumeRestores.Abandoned(row);
            await rows.TryAsync(new StoreTransaction().Update(abandoned), cancellationToken);
            return abandoned.Error;
        }

        if (row.Progress is null)
        {
            return await BeginRecoveryAsync(row, rows, cancellationToken);
        }

        try
        {
            if (row is { Progress.Step: Step.Loading, IsLoadStarted: true })
            {
                await WriteAsync((view, now) => RestoreSteps.Interrupted(view, now, time.GetUtcNow()));
            }
            else if (RestoreCommands.DueFor(store.Current, row) is { } command)
            {
                await AskAsync(command);
            }

            return null;
        }
        catch (Exception e) when (BackupOutcome.IsExpected(e) && !cancellationToken.IsCancellationRequested)
        {
            await WriteAsync((view, now) => RestoreSteps.Failed(view, now, e.Message, time.GetUtcNow()));
            return e.Message;
        }

        async Task AskAsync(RestoreCommand command)
        {
            // A deposed leader gets no further.
            if (command.Verb == Verb.Load && !await UpdateAsync(now => new VolumeRestore(now) { IsLoadStarted = true }))
            {
                return;
            }

            var reply = await SendAsync(row, command, cancellationToken);
            if (reply.IsOutdated && row.Progress.Outcome == Outcome.Undecided)
            {
                throw new NodeStreamException(
                    $"node {row.TargetNodeName} knows of a later step than the cluster state");
            }

            if (reply.ReplayFault is { } fault)
            {
                await WriteAsync((view, now) => RestoreSteps.Failed(view, now, fault, time.GetUtcNow()));
                return;
            }

            await UpdateAsync(now => RestoreCommands.Answered(now, reply));
        }

        Task<bool> UpdateAsync(Func<VolumeRestore, VolumeRestore> change) =>
            WriteAsync((_, now) => new StoreTransaction().Update(change(now)));

        Task<bool> WriteAsync(Func<StoreView, VolumeRestore, StoreTransaction?> decide) => rows.CommitAsync(
            view => view.Find<VolumeRestore>(row.Id) is { } now && now.Progress?.Sequence == row.Progress.Sequence
                ? decide(view, now)
                : null,
            cancellationToken);
    }

    // A recovery would download the same damaged snapshot again. A rehearsal checks nothing.
    private static bool AwaitsCheck(StoreView view, VolumeRestore row) =>
        row is { IsRecovery: true, Stage: Stage.Waiting, Error.Length: > 0 }
        && view.Find<Recovery>(Recovery.RowId) is { IsRehearsal: false }
        && BackupHealth.RecordsOf(view, BackupNames.RepositoryOf(row.Volume, row.Snapshot?.Mode ?? default))
            .Exists(record => record.CheckRequest is not null);

    private static RestoreReply NoteEarlierBase(RestoreReply reply, BackupSnapshot planned, BackupSnapshot used)
    {
        var first = used.Replay.Base;
        var note = $"base backup {BackupNames.ShortId(planned.Replay.Base)} cannot be read, so the same commits were "
            + $"replayed from {BackupNames.ShortId(first)}; any files outside the data directory are from "
            + $"{first.Time.ToDateTimeOffset():u}";
        return new RestoreReply(reply) { Warning = reply.Warning.Length > 0 ? $"{reply.Warning}; {note}" : note };
    }

    private async Task<RestoreReply> SendAsync(
        VolumeRestore row, RestoreCommand command, CancellationToken cancellationToken)
    {
        if (command is { Verb: Verb.Download, Backup: not null })
        {
            var target = BackupWrites.TargetIn(store.Current);
            var item = new BackupItem { Volume = row.Progress.BackupOf, Snapshot = row.Snapshot };
            item.Password = await repositories.PasswordAsync(
                target, BackupNames.RepositoryOf(item.Volume, row.Snapshot.Mode), cancellationToken);
            command.Backup = new BackupCommand(command.Backup) { Access = target.Access, Items = { item } };
        }

        var source = row.Snapshot;
        long? firstFailure = null;
        while (true)
        {
            try
            {
                if (command.Backup is { Items: [{ Snapshot.Replay: not null } point] })
                {
                    point.Snapshot = await wal.CompleteForRestoreAsync(point.Volume, source, cancellationToken);
                }

                var reply = await agents.RunAsync(row.TargetNodeId, command, cancellationToken);
                return ReferenceEquals(source, row.Snapshot) ? reply : NoteEarlierBase(reply, row.Snapshot, source);
            }
            catch (ResticException e) when (e.IsAboutRepository)
            {
                await SuspectAsync(row, cancellationToken);
                if (await wal.FromEarlierBaseAsync(row.Progress.BackupOf, source, cancellationToken) is { } other)
                {
                    source = other;
                    continue;
                }

                var repair = row.Snapshot.Replay is { End: > 0 }
                    ? $"run \"swarmctl backup check {row.Progress.BackupOf}\" and restore again, "
                        + "which takes WAL from the receiver; otherwise "
                    : "";
                throw new NodeStreamException(
                    $"{e.Message}; backup {BackupNames.ShortId(row.Snapshot)} may be damaged: {repair}"
                    + $"choose an earlier one by its ID in \"swarmctl backup ls {row.Progress.BackupOf}\". "
                    + "A repair backs up the present data, which then becomes the latest");
            }
            catch (NodeStreamException e) when (e.IsTransient && command.Verb != Verb.Load)
            {
                firstFailure ??= time.GetTimestamp();
                if (time.GetElapsedTime(firstFailure.Value) > RetryWindow)
                {
                    throw;
                }
            }

            await time.DelayAsync(RetryInterval, cancellationToken);
        }
    }

    // The check finds which snapshots are damaged, and keeps the next backup from relying on them.
    private Task SuspectAsync(VolumeRestore row, CancellationToken cancellationToken)
    {
        var target = BackupWrites.TargetIn(store.Current);
        var name = BackupNames.RepositoryOf(row.Progress.BackupOf, row.Snapshot.Mode);
        return backups.UpdateAsync(target, name, Suspect, cancellationToken);

        static void Suspect(BackupRecord record)
        {
            record.Health.IsSuspect = true;
            record.CheckRequest ??= new CheckRequest();
        }
    }

    private async Task<string?> BeginRecoveryAsync(
        VolumeRestore row, RowWrites rows, CancellationToken cancellationToken)
    {
        try
        {
            var plan = await planner.PlanAsync(new RecoveredVolume(row), cancellationToken);
            await rows.TryAsync(RecoveryRestores.Begin(store.Current, row, plan), cancellationToken);
            return null;
        }
        catch (Exception e) when (BackupOutcome.IsExpected(e) && !cancellationToken.IsCancellationRequested)
        {
            await rows.TryAsync(
                new StoreTransaction().Update(VolumeRestores.Failed(row, e.Message)), cancellationToken);
            return e.Message;
        }
    }
}
