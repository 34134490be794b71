using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Backups;
using SwarmOrleans.Control.Calls;
using SwarmOrleans.Control.Objects;
using SwarmOrleans.Control.Volumes;
using SwarmOrleans.Store;
using Source = SwarmOrleans.Contracts.RestoreProgress.Types.Source;
using Stage = SwarmOrleans.Contracts.VolumeRestore.Types.Stage;

namespace SwarmOrleans.Silo.OffsiteBackups;

/// <summary>Turns requests into restores, by their plans. Refusals are <see cref="UseCaseException"/>s.</summary>
internal sealed class RestorePlanner(
    ISwarmStore store,
    CatalogReader catalogs,
    VolumeOperations operations,
    RestoreWrites writes,
    DumpPlanner dumps,
    MachineProbes machines,
    SilentNodes silent,
    IIdSource ids,
    TimeProvider time)
{
    /// <summary>The restore of a project, or the restores of a lost node. It is refused only if all are.</summary>
    public async Task<VolumeRestoreList> StartAsync(StartRestoreRequest request, CancellationToken cancellationToken)
    {
        var view = await store.ViewAsync(cancellationToken);
        BackupWrites.TargetIn(view);
        var wish = RestoreWish.Of(request, time.GetUtcNow());
        await silent.WaitAsync(ProjectRestores.NodesOf(view, request), cancellationToken);
        view = store.Current;
        var whole = new ProjectRestores(view, request, ids);
        var parts = whole.Split();
        var result = new VolumeRestoreList();
        var unknownIds = request.Snapshots.ToList();
        var accepted = new List<(ProjectRestores Part, List<VolumeRestore> Rows)>();
        foreach (var part in parts)
        {
            await UnlessRefusedAsync(part, () => PlanAsync(part));
        }

        RequireNone(accepted.Count > 0 ? unknownIds : []);
        await machines.RequireSilentAsync(view, accepted.SelectMany(restore => restore.Rows), cancellationToken);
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
            var wanted = rows.FindAll(row => row.Progress.Source == Source.Snapshot);
            var volumes = await catalogs.ReadAsync(wanted, wish, cancellationToken);
            var sources = SourcePlans.Of(store.Current, volumes, wish);
            unknownIds.RemoveAll(id => !sources.UnknownIds.Contains(id));
            RequireNone(parts.Count == 1 ? unknownIds : []);
            RestoreRows.SetSources(view, sources, part.Plan);
            rows.RemoveAll(row => row is { Progress.Source: Source.Snapshot, Snapshot: null });
            if (wanted.Count > 0 && !rows.Exists(row => row.Snapshot is not null))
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
        request = new RestoreFromBackupRequest(request)
        {
            Volume = BindUnits.PathOr(view, request.Volume),
            BackupOf = BindUnits.PathOr(view, request.BackupOf),
        };
        var wish = RestoreWish.Of(request, time.GetUtcNow());
        var homes = view.LocalVolumes.ClaimsOf(request.Volume).Select(claim => claim.NodeId);
        await silent.WaitAsync(request.NodeId.Length > 0 ? homes : [], cancellationToken);
        view = store.Current;
        var row = LocalMounts.IsBind(request.Volume)
            ? RestoreRows.OfBind(view, request, ids)
            : await RowOfVolumeAsync(view, request, cancellationToken);
        if (request.BackupOf.Length > 0)
        {
            RestoreRows.SetOrigin(view, row, request.BackupOf);
        }

        var volumes = await catalogs.ReadAsync([row], wish, cancellationToken);
        var plan = new RestorePlan { DiscardsFormer = request.DiscardsFormer };
        var rows = await CompleteAsync(SourcePlans.Of(store.Current, volumes, wish), plan, cancellationToken);
        await machines.RequireSilentAsync(view, rows, cancellationToken);
        return (await writes.BeginAsync(rows, cancellationToken))[0];
    }

    /// <summary>The write that begins a restore for which a recovery has chosen the node.</summary>
    public async Task<StoreTransaction> BeginRecoveryAsync(VolumeRestore waiting, CancellationToken cancellationToken)
    {
        var wish = RestoreWish.OfRecovery(store.Current, time.GetUtcNow());
        var volumes = await catalogs.ReadAsync([waiting], wish, cancellationToken);
        var view = store.Current;
        var sources = SourcePlans.Of(view, volumes, wish);
        sources.RequireAccepted();
        var source = sources.Sources[0];
        if (source.Snapshot is null)
        {
            var way = waiting.Bind is { IsReadOnly: true } ? "cancel" : "release";
            var error = $"it has no backup; to start empty, run \"swarmctl volume {way} {waiting.Volume}\"";
            return new StoreTransaction().Update(new VolumeRestore(waiting) { Error = error, HasNoBackup = true });
        }

        var row = RestoreRows.Prepare(view, waiting, ids.NewId(), []);
        var plan = new RestorePlan();
        row.HasNoBackup = false;
        sources = sources with { Sources = [source with { Row = row }] };
        var rows = await CompleteAsync(sources, plan, cancellationToken);
        var transaction = VolumeRestores.Begin(view, rows[1..]).Update(row);
        foreach (var ofEarlierAttempt in RestoreFacts.GroupOf(view, waiting).Where(other => other.Id != row.Id))
        {
            transaction.Remove(ofEarlierAttempt);
        }

        var recovery = view.Find<Recovery>(Recovery.RowId);
        string[] losses = source.HasLoss ? [$"{row.Volume} {source.Loss}"] : [];
        var notes = losses.Concat(plan.Warnings).Except(recovery?.Notes ?? []).ToList();
        return recovery is null || notes.Count == 0
            ? transaction
            : transaction.Update(new Recovery(recovery) { Notes = { notes } });
    }

    private static void RequireNone(List<string> unknownIds)
    {
        if (unknownIds.Count > 0)
        {
            throw UseCaseException.Invalid(
                $"--backup: \"{unknownIds[0]}\" must be the ID of a backup of one of the volumes; "
                + "see \"swarmctl backup ls NAME\"");
        }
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
        SourcePlan sources, RestorePlan plan, CancellationToken cancellationToken)
    {
        sources.RequireAccepted();
        var view = store.Current;
        List<VolumeRestore> rows = [sources.Sources[0].Row];
        RestoreRows.SetSources(view, sources, plan);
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
        return RestoreRows.Prepare(view, row, ids.NewId(), operation.ServiceIds);
    }
}
