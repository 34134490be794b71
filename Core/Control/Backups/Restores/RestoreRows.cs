using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Calls;
using SwarmOrleans.Control.Objects;
using SwarmOrleans.Control.Volumes;
using SwarmOrleans.Orchestration.Objects;
using SwarmOrleans.Orchestration.Placing;
using SwarmOrleans.Store;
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

    /// <summary>The row for a volume that a user has named, from the operation that would replace it.</summary>
    public static VolumeRestore Of(StoreView view, VolumeOperation operation, IIdSource ids) =>
        Prepare(view, VolumeRestores.For(view, operation, ids.NewId()), ids.NewId(), operation.ServiceIds);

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
        row.Progress.CopyOf = CopyOrigins.OwnerOf(view, row);
        CopyOrigins.RequireLevel(view, row);
    }

    /// <summary>Gives prepared rows their planned sources. A row that has none keeps its content.</summary>
    /// <returns>The warnings of the choice, and of the chosen backups.</returns>
    public static List<RestoreWarning> SetSources(StoreView view, SourcePlan sources)
    {
        sources.RequireAccepted();
        var warnings = sources.Warnings.ToList();
        foreach (var source in sources.Sources.Where(source => source.Snapshot is not null))
        {
            var progress = source.Row.Progress;
            progress.Loss = source.HasLoss ? source.Loss : "";
            progress.BackupOf = source.BackupOf;
            progress.NewestTime = source.Newer?.Time;
            warnings.AddRange(SetSnapshot(view, source.Row, source.Snapshot!));
        }

        return warnings;
    }

    /// <summary>Gives a prepared row its snapshot, and returns the warnings of versions and replays.</summary>
    internal static List<RestoreWarning> SetSnapshot(StoreView view, VolumeRestore row, BackupSnapshot snapshot)
    {
        row.Snapshot = snapshot;
        row.Progress.RestoredTime = snapshot.Time;
        var warnings = new List<RestoreWarning>();
        if (row.GetsDump())
        {
            SetLoader(view, row);
            return warnings;
        }

        // Its refusal comes first, since it knows the mount that the earlier version needs.
        if (VersionChanges.RequireReadable(view, row) is { } change)
        {
            warnings.Add(change);
        }

        if (snapshot.Replay is not null)
        {
            warnings.AddRange(ReplayChecks.Of(view, row));
            VersionChanges.NoteReplay(view, row);
        }

        return warnings;
    }

    /// <summary>Whether its snapshot is a command's output.</summary>
    internal static bool GetsDump(this VolumeRestore row) =>
        row.Snapshot?.Mode == BackupMode.Command && !row.IsReadOnly();

    /// <summary>Whether it is a bind mount with the directory of its project, and so with its Compose file.</summary>
    internal static bool HasProjectDirectory(StoreView view, VolumeRestore row) => row.Bind is { IsBoundHere: true }
        && RestoreFacts.UsersOf(view, row).Any(user => HasProjectDirectory(view, user, row.Volume));

    /// <summary>Whether a path is, or is above, the directory of a service's project.</summary>
    internal static bool HasProjectDirectory(StoreView view, Service service, string path) =>
        ProjectPins.DirectoryOf(view, service) is { } directory && MountFacts.IsWithin(directory, path);

    // A volume that no service uses gets another's dump as a file.
    private static void SetLoader(StoreView view, VolumeRestore row)
    {
        if (row.Progress.BackupOf != row.Volume && row.Progress.UserIds.Count == 0)
        {
            return;
        }

        VolumeRestores.RequireLoader(view, row);
        row.Progress.LoadsDump = true;
        if (DumpLoaders.LoaderOf(view, row) is { Spec.Replicated.Replicas: 0 } idle && !row.IsRecovery)
        {
            throw UseCaseException.Precondition(
                $"service {idle.Spec.Annotations.Name} has no replica to load the dump of {row.Title()}; scale it up");
        }
    }
}
