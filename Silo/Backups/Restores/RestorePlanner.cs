using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Backups;
using SwarmOrleans.Control.Calls;
using SwarmOrleans.Control.Objects;
using SwarmOrleans.Control.Volumes;
using SwarmOrleans.Store;
using Source = SwarmOrleans.Contracts.RestoreProgress.Types.Source;
using Stage = SwarmOrleans.Contracts.VolumeRestore.Types.Stage;

namespace SwarmOrleans.Silo.OffsiteBackups;

/// <summary>Reads the target, and turns requests into restores. Refusals are <see cref="UseCaseException"/>s.</summary>
internal sealed class RestorePlanner(
    ISwarmStore store,
    TargetRepositories repositories,
    VolumeOperations operations,
    RestoreWrites writes,
    DumpPlanner dumps,
    MachineProbes machines,
    WalRestores wal,
    IIdSource ids,
    TimeProvider time)
{
    private const int MaxReads = 4;

    /// <summary>The restore of a project, or the restores of a lost node. It is refused only if all are.</summary>
    public async Task<VolumeRestoreList> StartAsync(StartRestoreRequest request, CancellationToken cancellationToken)
    {
        var view = await store.ViewAsync(cancellationToken);
        BackupWrites.TargetIn(view);
        var whole = new ProjectRestores(view, request, ids);
        var parts = whole.Split();
        var result = new VolumeRestoreList();
        var known = new List<RestoreCandidates>();
        var accepted = new List<(ProjectRestores Part, List<VolumeRestore> Rows)>();
        foreach (var part in parts)
        {
            await UnlessRefusedAsync(part, () => PlanAsync(part));
        }

        RunChoice.RequireKnown(accepted.Count > 0 ? request.Snapshots : [], known);
        await machines.WarnAsync(view, accepted.Select(restore => restore.Rows), cancellationToken);
        foreach (var (part, rows) in accepted)
        {
            await UnlessRefusedAsync(part, () => BeginAsync(rows));
        }

        if (result.Volumes.Count == 0)
        {
            throw UseCaseException.Precondition(string.Join("; ", result.Refusals));
        }

        return result;

        async Task PlanAsync(ProjectRestores part)
        {
            var earlier = accepted.SelectMany(other => other.Rows).ToList();
            part.Plan.Warnings.AddRange(earlier.Count == 0 ? whole.Plan.Warnings : []);
            var rows = part.FindRows(earlier, parts);
            var candidates = await ReadAllAsync(view, rows, request, part.Plan, cancellationToken);
            known.AddRange(candidates);
            RunChoice.RequireKnown(parts.Count == 1 ? request.Snapshots : [], known);
            RunChoice.Apply(view, candidates, request, part.Plan);
            rows.RemoveAll(row => row is { Progress.Source: Source.Snapshot, Snapshot: null });
            if (candidates.Count > 0 && !rows.Exists(row => row.Snapshot is not null))
            {
                throw UseCaseException.Precondition(
                    $"there is nothing to restore: {string.Join("; ", part.Plan.Warnings)}");
            }

            await dumps.CompleteAsync(rows, part.Plan, cancellationToken);
            RestoreRows.Group(store.Current, rows, part.Plan, time.GetUtcNow());

            // The parts on one node need their room at the same time.
            var neighbours = earlier.Where(other => rows.Exists(row => row.TargetNodeId == other.TargetNodeId));
            await writes.InspectAsync([.. neighbours, .. rows], cancellationToken);
            RequireStartable(rows, request);
            accepted.Add((part, rows));
        }

        async Task BeginAsync(List<VolumeRestore> rows) =>
            result.Volumes.AddRange(request.DryRun ? rows : await writes.BeginAsync(rows, cancellationToken));

        async Task UnlessRefusedAsync(ProjectRestores part, Func<Task> step)
        {
            try
            {
                await step();
            }
            catch (Exception e) when (parts.Count > 1 && BackupOutcome.IsExpected(e))
            {
                cancellationToken.ThrowIfCancellationRequested();
                result.Refusals.Add($"{part.Title} is not restored: {e.Message}");
            }
        }
    }

    /// <summary>The restore of one volume or bind mount.</summary>
    public async Task<VolumeRestore> StartAsync(RestoreFromBackupRequest request, CancellationToken cancellationToken)
    {
        var view = await store.ViewAsync(cancellationToken);
        BackupWrites.TargetIn(view);
        var row = LocalMounts.IsBind(request.Volume)
            ? RestoreRows.OfBind(view, request, ids)
            : await RowOfVolumeAsync(view, request, cancellationToken);
        if (request.BackupOf.Length > 0)
        {
            RestoreRows.SetOrigin(view, row, request.BackupOf);
        }

        var wanted = VolumeRestores.ChoiceOf(view, row) with
        {
            SkipsUnreadable = request.SkipsUnreadable,
            Hint = "--from-backup ID",
        };
        var plan = new RestorePlan { DiscardsFormer = request.DiscardsFormer };
        var named = new StartRestoreRequest { Snapshots = { request.Snapshot }, Before = request.Before };
        var own = await ReadAsync(row, wanted, named, cancellationToken);
        var (_, choice, snapshots) = await FollowMoveAsync(view, own, named, plan, cancellationToken);
        var isLatest = SnapshotChoice.Latest.Equals(request.Snapshot, StringComparison.OrdinalIgnoreCase);
        if (request.Before is not null)
        {
            snapshots = choice.Before(snapshots, request.Before, isLatest);
        }

        var snapshot = choice.From(snapshots, request.Snapshot);
        ReplayRules.RequireReachable(row, snapshot, ReplayRules.CommandOf(view, request));
        if (isLatest)
        {
            plan.Warnings.AddRange(choice.DoubtsAbout(snapshots, snapshot));
        }

        var rows = await CompleteAsync(row, snapshot, plan, cancellationToken);
        ReplayRules.NoteUnused(view, row, named, plan);
        await machines.WarnAsync(view, [rows], cancellationToken);
        return (await writes.BeginAsync(rows, cancellationToken))[0];
    }

    /// <summary>The write that begins a restore for which a recovery has chosen the node.</summary>
    public async Task<StoreTransaction> BeginRecoveryAsync(VolumeRestore waiting, CancellationToken cancellationToken)
    {
        var wanted = VolumeRestores.ChoiceOf(store.Current, waiting);
        var newest = new StartRestoreRequest { Newest = true };
        newest.Before = store.Current.Find<Recovery>(Recovery.RowId)?.Before;
        var (_, choice, snapshots) = await ReadAsync(waiting, wanted, newest, cancellationToken);
        var view = store.Current;
        var recovery = view.Find<Recovery>(Recovery.RowId);
        var eligible = snapshots.Where(s => s.Time.Seconds <= (recovery?.Before?.Seconds ?? long.MaxValue)).ToList();
        if (eligible.Count == 0 && choice.UnreadableIds.Count == 0)
        {
            var way = waiting.Bind is { IsReadOnly: true } ? "cancel" : "release";
            var error = $"it has no backup; to start empty, run \"swarmctl volume {way} {waiting.Volume}\"";
            return new StoreTransaction().Update(new VolumeRestore(waiting) { Error = error, HasNoBackup = true });
        }

        var row = RestoreFacts.IsReversibleOn(view, waiting.TargetNodeId)
            ? RestoreRows.Prepare(view, waiting, ids.NewId(), [])
            : new VolumeRestore(waiting) { Stage = Stage.Downloading };
        var plan = new RestorePlan();
        row.HasNoBackup = false;
        var rows = await CompleteAsync(row, choice.From(eligible, SnapshotChoice.Latest), plan, cancellationToken);
        var transaction = VolumeRestores.Begin(view, rows[1..]).Update(row);
        foreach (var ofEarlierAttempt in RestoreFacts.GroupOf(view, waiting).Where(other => other.Id != row.Id))
        {
            transaction.Remove(ofEarlierAttempt);
        }

        var notes = choice.DoubtsAbout(eligible, row.Snapshot)
            .Concat(plan.Warnings)
            .Except(recovery?.Notes ?? [])
            .ToList();
        return recovery is null || notes.Count == 0
            ? transaction
            : transaction.Update(new Recovery(recovery) { Notes = { notes } });
    }

    private void RequireStartable(List<VolumeRestore> rows, StartRestoreRequest request)
    {
        _ = VolumeRestores.Begin(store.Current, rows);
        foreach (var row in rows.Where(_ => !request.DryRun))
        {
            row.Force = request.Force;
            if (row.Progress.ReplacesData && !request.Force)
            {
                throw UseCaseException.Precondition(
                    $"{row.Volume} on {row.TargetNodeName} is not empty; use --force to replace its data");
            }
        }
    }

    private async Task<List<VolumeRestore>> CompleteAsync(
        VolumeRestore row, BackupSnapshot snapshot, RestorePlan plan, CancellationToken cancellationToken)
    {
        var view = store.Current;
        List<VolumeRestore> rows = [row];
        if (snapshot.Contents?.FilesBytes > 0 || snapshot.Replay is not null)
        {
            RestoreRows.RequireReversible(view, row.TargetNodeId);
        }

        if (row.Progress is null)
        {
            row.Snapshot = snapshot;
            VolumeRestores.RequireLoader(view, row);
            return rows;
        }

        RestoreRows.SetSnapshot(view, row, snapshot, plan);
        await dumps.CompleteAsync(rows, plan, cancellationToken);
        RestoreRows.Group(store.Current, rows, plan, time.GetUtcNow());
        return rows;
    }

    private async Task<VolumeRestore> RowOfVolumeAsync(
        StoreView view, RestoreFromBackupRequest request, CancellationToken cancellationToken)
    {
        var volume = new LocalVolumeRequest
        {
            Volume = request.Volume,
            NodeId = request.NodeId,
            FromNodeId = request.FromNodeId,
            Force = request.Force,
        };
        var operation = await operations.CheckAsync(VolumeOperation.Types.Type.Restore, volume, cancellationToken);
        var row = VolumeRestores.For(view, operation, ids.NewId());
        return RestoreFacts.IsReversibleOn(view, row.TargetNodeId)
            ? RestoreRows.Prepare(view, row, ids.NewId(), operation.ServiceIds)
            : row;
    }

    private async Task<List<RestoreCandidates>> ReadAllAsync(
        StoreView view,
        List<VolumeRestore> rows,
        StartRestoreRequest request,
        RestorePlan plan,
        CancellationToken cancellationToken)
    {
        var candidates = new List<RestoreCandidates>();
        foreach (var chunk in rows.Where(row => row.Progress.Source == Source.Snapshot).Chunk(MaxReads))
        {
            var reads = chunk.Select(row => ReadAsync(row, ChoiceOf(row), request, cancellationToken));
            foreach (var own in await Task.WhenAll(reads))
            {
                candidates.Add(await FollowMoveAsync(view, own, request, plan, cancellationToken));
            }
        }

        return candidates;

        SnapshotChoice ChoiceOf(VolumeRestore row) => VolumeRestores.ChoiceOf(view, row, request.LostNodeId) with
        {
            SkipsUnreadable = request.SkipsUnreadable,
            Hint = "--before TIME or --backup ID",
        };
    }

    private async Task<RestoreCandidates> FollowMoveAsync(
        StoreView view,
        RestoreCandidates own,
        StartRestoreRequest wanted,
        RestorePlan plan,
        CancellationToken cancellationToken)
    {
        var former = new List<RestoreCandidates>();
        foreach (var path in MovedDirectories.FormerPathsOf(view, own.Row).Concat(EarlierVolumes.Of(view, own.Row)))
        {
            try
            {
                former.Add(await ReadAsync(own.Row, own.Choice with { Volume = path }, wanted, cancellationToken));
            }
            catch (Exception e) when (BackupOutcome.IsExpected(e) && !cancellationToken.IsCancellationRequested)
            {
                var kind = own.Row.Bind is null ? "volume" : "path";
                plan.Warnings.Add($"the backups of the earlier {kind} {path} cannot be read: {e.Message}");
            }
        }

        return own.Row.Bind is null
            ? EarlierVolumes.Choose(view, own, former, wanted, plan)
            : MovedDirectories.Choose(view, own, former, wanted, plan);
    }

    private async Task<RestoreCandidates> ReadAsync(
        VolumeRestore row, SnapshotChoice choice, StartRestoreRequest request, CancellationToken cancellationToken)
    {
        var target = BackupWrites.TargetIn(store.Current);
        var list = await repositories.ReadAsync(target, BackupNames.RepositoryOf(choice.Volume), cancellationToken);
        var scheduled = new RestoreCandidates(row, choice with { UnreadableIds = list.UnreadableIds }, list.Complete);
        var all = await wal.AddPointsAsync(scheduled, request, cancellationToken);
        return ReplacedContent.Skip(store.Current, all, request);
    }
}
