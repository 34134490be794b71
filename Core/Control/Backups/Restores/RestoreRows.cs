using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Calls;
using SwarmOrleans.Control.Objects;
using SwarmOrleans.Control.Releases;
using SwarmOrleans.Control.Volumes;
using SwarmOrleans.Orchestration.Objects;
using SwarmOrleans.Orchestration.Placing;
using SwarmOrleans.Store;
using Source = SwarmOrleans.Contracts.RestoreProgress.Types.Source;
using Stage = SwarmOrleans.Contracts.VolumeRestore.Types.Stage;

namespace SwarmOrleans.Control.Backups;

/// <summary>Makes the rows of a new restore. Refusals are <see cref="UseCaseException"/>s. Pure.</summary>
public static class RestoreRows
{
    private const int MaxStemLength = 200;

    /// <summary>A row that has its volume, nodes and claims, at its first step.</summary>
    /// <param name="view">The cluster state.</param>
    /// <param name="planned">It is not changed.</param>
    /// <param name="operationId">A new ID.</param>
    /// <param name="serviceIds">The users that have no claim.</param>
    public static VolumeRestore Prepare(
        StoreView view, VolumeRestore planned, string operationId, IEnumerable<string> serviceIds)
    {
        var users = planned.ClaimIds
            .Select(id => view.FindByName<Service>(id.Split('/')[0]))
            .Concat(serviceIds.Select(view.Find<Service>))
            .OfType<Service>()
            .DistinctBy(service => service.Id)
            .ToList();
        var stem = planned.Bind is null ? $"{planned.Volume[..Math.Min(MaxStemLength, planned.Volume.Length)]}-" : "";
        var source = view.Find<Node>(planned.SourceNodeId);
        var isSourceLost = planned.ChangesNode() && TaskFacts.IsDown(source);
        return new VolumeRestore(planned)
        {
            Stage = Stage.Downloading,
            OperationId = operationId,
            Note = "",
            Progress = new RestoreProgress
            {
                GroupId = planned.Id,
                Sequence = view.Version,
                Content = RestoreContent.Former,
                BackupOf = planned.Volume,
                AsideName = $"{stem}aside-{RestoreFacts.Shorten(operationId)}",
                UserIds = { users.Select(service => service.Id) },
                Projects = { users.Select(ProblemObjects.StackOf).Where(name => name.Length > 0).Distinct() },
                SourceNodeName = planned.ChangesNode() ? view.NodeName(planned.SourceNodeId) : "",
                IsSourceLost = isSourceLost,
                SourceDownAt = isSourceLost ? source?.Meta?.UpdatedAt : null,
            },
        };
    }

    /// <summary>The row for what is backed up as one unit.</summary>
    public static VolumeRestore Of(StoreView view, BackupUnit unit, string targetId, IIdSource ids)
    {
        OperationPlans.RequireAgent(view, targetId);
        var row = new VolumeRestore
        {
            Id = ids.NewId(),
            Volume = unit.Volume,
            Bind = BindUnits.SourceFor(view, unit, targetId),
            SourceNodeId = unit.NodeId == targetId ? "" : unit.NodeId,
            TargetNodeId = targetId,
            TargetNodeName = view.NodeName(targetId),
            ClaimIds = { unit.Claims.Select(claim => claim.Id).Order(StringComparer.Ordinal) },
        };
        return Prepare(view, row, ids.NewId(), unit.Services.Select(service => service.Id));
    }

    /// <summary>The row for a bind mount that a user has named.</summary>
    public static VolumeRestore OfBind(StoreView view, RestoreFromBackupRequest request, IIdSource ids)
    {
        var unit = BindUnits.Find(
            view, request.Volume, request.FromNodeId.Length > 0 ? request.FromNodeId : request.NodeId);
        var row = Of(view, unit, request.NodeId.Length > 0 ? request.NodeId : unit.NodeId, ids);
        row.Force = request.Force;
        foreach (var service in unit.Services.Where(_ => row.ChangesNode()))
        {
            if (new PredictedEligibility(service, VolumeWarnings.InputOf(view)).ProblemOf(row.TargetNodeId) is { } why)
            {
                throw UseCaseException.Precondition(
                    $"service {service.Spec.Annotations.Name} cannot run on {row.TargetNodeName}: {why}; "
                    + "\"swarmctl backup restore\" also moves the constraints that name a dead node");
            }
        }

        return row;
    }

    /// <summary>Lets a row take the backup of another volume or bind mount.</summary>
    public static void SetOrigin(StoreView view, VolumeRestore row, string name)
    {
        if (!LocalMounts.IsVolumeName(name) && !LocalMounts.IsBind(name))
        {
            throw UseCaseException.Invalid($"--backup-of: \"{name}\" must be a volume's name or a bind mount's path");
        }

        if (row.Bind is not null && !LocalMounts.IsBind(name))
        {
            throw UseCaseException.Invalid("--backup-of: a bind mount can take only the backup of another bind mount");
        }

        row.Progress.BackupOf = LocalMounts.Normalize(name);
    }

    /// <summary>Gives prepared rows their planned sources. A row that has none keeps its content.</summary>
    public static void SetSources(StoreView view, SourcePlan sources, RestorePlan plan)
    {
        sources.RequireAccepted();
        plan.Warnings.AddRange(sources.Warnings);
        foreach (var source in sources.Sources.Where(source => source.Snapshot is not null))
        {
            var progress = source.Row.Progress;
            progress.Loss = source.HasLoss ? source.Loss : "";
            progress.BackupOf = source.BackupOf;
            progress.NewestTime = source.Newer?.Time;
            SetSnapshot(view, source.Row, source.Snapshot!, plan);
        }
    }

    /// <summary>Gives a prepared row its snapshot.</summary>
    internal static void SetSnapshot(StoreView view, VolumeRestore row, BackupSnapshot snapshot, RestorePlan plan)
    {
        row.Snapshot = snapshot;
        row.Progress.RestoredTime = snapshot.Time;
        var isOfFiles = snapshot.Mode != BackupMode.Command || row.IsReadOnly();
        if (isOfFiles)
        {
            // Its refusal comes first, since it knows the mount that the earlier version needs.
            VersionChanges.RequireReadable(view, row, plan);
        }

        if (snapshot.Replay is not null)
        {
            ReplayRules.Check(view, row, plan);
            VersionChanges.NoteReplay(view, row);
        }

        if (isOfFiles)
        {
            if (!row.IsRecovery && row.ClaimsIn(view).Any(claim => VolumeKinds.HasAccounts(view, claim)))
            {
                WarnOfPasswords(row, plan);
            }

            return;
        }

        if (row.Progress.BackupOf != row.Volume && row.Progress.UserIds.Count == 0)
        {
            plan.Warnings.Add(
                $"the backup is a command's output, so {row.Title()} gets the file {BackupNames.DumpFile}; "
                + "to load it instead, deploy the database first");
            return;
        }

        VolumeRestores.RequireLoader(view, row);
        row.Progress.LoadsDump = true;
        if (DumpLoaders.LoaderOf(view, row) is { Spec.Replicated.Replicas: 0 } idle && !row.IsRecovery)
        {
            throw UseCaseException.Precondition(
                $"service {idle.Spec.Annotations.Name} has no replica to load the dump of {row.Title()}; scale it up");
        }

        if (DumpLoaders.PresetOf(view, row) is not null && !row.IsRecovery)
        {
            WarnOfPasswords(row, plan);
            plan.Warnings.Add(
                $"the database in {row.Title()} gets the configuration of a new server, and resumes no replication; "
                + "repeat any change that was made in its data directory, or stored there by an SQL statement");
            if (DumpLoaders.LoaderOf(view, row)?.Endpoint?.Ports.Count > 0)
            {
                plan.Warnings.Add(
                    $"the database in {row.Title()} has a published port, and its administrators can write during "
                    + "the load; stop such clients outside the swarm");
            }
        }
    }

    /// <summary>Makes prepared rows one restore, and adds to the plan what the user should know first.</summary>
    public static void Group(StoreView view, List<VolumeRestore> rows, RestorePlan plan, DateTimeOffset now)
    {
        rows[0].Plan = plan;
        foreach (var row in rows)
        {
            row.Progress.GroupId = rows[0].Id;
            row.Progress.IsStepDone = row.Progress.Source == Source.None;
        }

        var services = RestoreScope.Of(view, rows, now);
        if (!rows[0].IsRecovery)
        {
            AddLeftBehind(view, rows, plan);
            RequireStoppable(view, rows);
            AddUnused(view, rows[0], plan);
            ManualSteps.Announce(view, rows, plan);
            AddUnmounted(view, rows, plan);
            NestedVolumeGuard.RequireKept(view, rows, services);
            foreach (var row in rows.Where(row => row.Swaps() && HasProjectDirectory(view, row)))
            {
                plan.Warnings.Add($"{row.Volume} includes the project's own files, which are replaced too");
                plan.NextSteps.Add($"A shell in {row.Volume} is now in the former content: run \"cd $PWD\" there.");
            }
        }

        plan.Warnings.AddRange(SizeDrops.WarningsOf(view, rows));
        NestedVolumeGuard.CheckBackups(view, rows, plan);
        foreach (var migration in services.Where(entry => entry.IsMigration))
        {
            if (migration.IsUndone && rows[0].Progress.Source != Source.Archive)
            {
                plan.Warnings.Add($"the data is older than the last run of migration {migration.Name}");
            }

            if (migration.IsHeld && UndoneMigrations.IsUnfinished(view, view.Find<Service>(migration.Id)!))
            {
                plan.Warnings.Add(
                    $"migration {migration.Name} has not finished; it is stopped until the next deployment");
            }
        }

        var stopped = services.FindAll(entry => entry is { StaysStopped: true, WasRunning: true });
        if (stopped.Count > 0)
        {
            plan.Warnings.Add($"these services will stay stopped: {string.Join(", ", stopped.Select(s => s.Name))}");
        }
    }

    // Found later, either would keep the services down for minutes.
    private static void RequireStoppable(StoreView view, List<VolumeRestore> rows)
    {
        foreach (var row in rows.Where(row => !row.IsReadOnly()))
        {
            var node = view.Find<Node>(row.TargetNodeId);
            var users = view.Tasks.OfNode(row.TargetNodeId)
                .Where(task => task.IsOnNode() && LocalMounts.SourcesOf(task, node).Contains(row.Volume))
                .ToList();
            if (users.Exists(task => task.Spec.OneOff is not null))
            {
                throw UseCaseException.Precondition($"a one-off task is using {row.Title()}; end it first");
            }

            var mustStart = users.Count > 0 || row.Progress.LoadsDump || row.ChangesNode();
            if (mustStart && row.Progress.UserIds.Count > 0 && !TaskFacts.IsOpen(node))
            {
                throw UseCaseException.Precondition(
                    $"node {row.TargetNodeName} takes no new tasks, so those of {row.Title()} could not start there; "
                    + "activate it first");
            }
        }
    }

    private static void AddUnmounted(StoreView view, List<VolumeRestore> rows, RestorePlan plan)
    {
        var copies = rows.Select(row => view.LocalVolumes.Copy(row.TargetNodeId, row.Volume)).OfType<VolumeCopy>();
        var faults = copies.Where(copy => copy.IsUnmounted()).Select(copy => CopySources.FaultOf(view, copy));
        foreach (var fault in faults.OfType<CopyFault>())
        {
            plan.Warnings.Add($"{fault.Problem}; if you mount it after the restore, it hides the restored data");
        }
    }

    private static bool HasProjectDirectory(StoreView view, VolumeRestore row) => row.Bind is { IsBoundHere: true }
        && RestoreFacts.UsersOf(view, row)
            .Any(user => ProjectPins.DirectoryOf(view, user) is { } path && MountFacts.IsWithin(path, row.Volume));

    // A Compose file calls a volume "data" that is "shop_data" here, and the restore creates whatever it is given.
    private static void AddUnused(StoreView view, VolumeRestore row, RestorePlan plan)
    {
        if (row.Progress.UserIds.Count > 0 || row.Progress.BackupOf != row.Volume || row.Progress.UndoesId.Length > 0)
        {
            return;
        }

        var meant = view.All<VolumeClaim>()
            .Select(claim => claim.Volume)
            .Where(name => name.EndsWith($"_{row.Volume}", StringComparison.Ordinal))
            .Min(StringComparer.Ordinal);
        var hint = meant is null ? "" : $" Did you mean {meant}?";
        plan.NextSteps.Add($"No service uses {row.Title()} on {row.TargetNodeName}.{hint}");
    }

    private static void AddLeftBehind(StoreView view, List<VolumeRestore> rows, RestorePlan plan)
    {
        var moving = rows.SelectMany(row => row.ClaimIds).ToHashSet();
        foreach (var row in rows)
        {
            foreach (var claim in RestoreClaims.LeftBehindBy(view, row).Where(claim => moving.Add(claim.Id)))
            {
                var need = $"{BackupUnits.OwnerOf(claim)} also needs {VolumeNames.TitleOf(claim.Volume)}, "
                    + $"which is on {view.NodeName(claim.NodeId)}";
                if (DumpLoaders.LoaderOf(view, row) is { RecoveryHold.Length: 0 })
                {
                    throw UseCaseException.Precondition(
                        $"the dump cannot be loaded: {need}; restore that first, or use \"swarmctl backup restore\"");
                }

                plan.NextSteps.Add($"{need}. It starts once that is on {row.TargetNodeName} too.");
            }
        }
    }

    private static void WarnOfPasswords(VolumeRestore row, RestorePlan plan) => plan.Warnings.Add(
        $"the database in {row.Title()} gets the users and passwords of its backup; "
        + "set again any password that has changed since, or clients and backups cannot log in");
}
