using Google.Protobuf.WellKnownTypes;
using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Access;
using SwarmOrleans.Control.Objects;
using SwarmOrleans.Orchestration.Objects;
using SwarmOrleans.Store;

namespace SwarmOrleans.Control.Backups;

/// <summary>
/// The objects that a recovered cluster begins with: those of a backup without its managers, with every service held,
/// and with the rows that tell the leader what is left to do.
/// </summary>
/// <param name="backup">The state in the backup. It is not changed.</param>
/// <param name="now">The time of the recovery.</param>
public sealed class RecoveredState(StoreView backup, DateTimeOffset now)
{
    /// <summary>Why a service waits at first.</summary>
    public const string FirstHold = "the recovery has not reached it yet";

    /// <summary>The target as the operator has named it. It may have moved, or have new credentials.</summary>
    public required TargetAccess Access { get; init; }

    /// <summary>The operator's password.</summary>
    public required string Password { get; init; }

    /// <summary>For how long surviving and replacement nodes are awaited.</summary>
    public required Duration NodeWait { get; init; }

    /// <summary>No later snapshot is restored; null for the latest.</summary>
    public Timestamp? Before { get; init; }

    /// <summary>The snapshot that the state is from. The state itself knows only the one before.</summary>
    public BackupSnapshot? Snapshot { get; init; }

    /// <summary>The series of backups, oldest first. The recovered swarm writes to the last.</summary>
    public IReadOnlyList<long> Series { get; init; } = [];

    /// <summary>Null for a real recovery.</summary>
    public RehearsalScope? Rehearsal { get; init; }

    /// <summary>The nodes that are removed: the managers, or all in a rehearsal.</summary>
    public IEnumerable<Node> RetiredNodes => backup.All<Node>().Where(IsRetired);

    /// <summary>The bind mounts that are not restored, as "PATH (SERVICE)".</summary>
    public IEnumerable<string> BindMounts => LostBinds.LeftOut(backup, Rehearsal);

    private InterruptedWork Interrupted => field ??= new InterruptedWork(backup, now);

    /// <summary>All objects. Their versions are at most the backup's.</summary>
    public List<IStoreObject> Objects()
    {
        var kept = System.Enum.GetValues<ObjectKind>()
            .Where(kind => kind != ObjectKind.None && !IsDropped(kind))
            .SelectMany(backup.All)
            .Select(Recover)
            .OfType<IStoreObject>();
        var binds = LostBinds.RestoresOf(backup, Rehearsal).Select(row => new VolumeRestore(row) { Meta = NewMeta() });
        return [.. kept, NewTarget(), NewRecovery(), .. NewRestores(), .. binds];
    }

    private bool IsDropped(ObjectKind kind) => kind switch
    {
        ObjectKind.Manager or ObjectKind.SiloMember => true,
        ObjectKind.BackupTarget or ObjectKind.Recovery => true,
        ObjectKind.NotificationChannel or ObjectKind.Volume => Rehearsal is not null,
        _ => false,
    };

    private bool IsRetired(Node node) =>
        Rehearsal is not null
        || node.Role == NodeRole.Manager
        || node.Spec?.DesiredRole == NodeRole.Manager
        || backup.Find<Manager>(node.Id) is not null;

    private bool Survives(string nodeId) => backup.Find<Node>(nodeId) is { } node && !IsRetired(node);

    // Null drops it.
    private IStoreObject? Recover(IStoreObject item) => item switch
    {
        Cluster cluster => RecoverCluster(cluster),
        Node node => IsRetired(node) ? null : RecoverNode(node),
        NodeSession session => Survives(session.Id) ? session.Clone() : null,
        SwarmTask task => RecoverTask(task),
        VolumeCopy copy => Survives(copy.NodeId) ? copy : null,
        BackupRecord record => RecoverRecord(record),
        VolumeRestore restore => HasSurvivingSetAside(restore) ? restore : AsHistory(restore),
        Service { PendingDelete: false } service => Interrupted.Recover(service),
        VolumeOperation { Phase: not VolumeOperation.Types.Phase.Done } operation => new VolumeOperation(operation)
        {
            Phase = VolumeOperation.Types.Phase.Done,
            Error = "the cluster was recovered from a backup that was made during it",
            Note = "",
        },
        _ => item,
    };

    // A successful restore still tells which backups it has discarded (BAK-120). Nothing else of it is left.
    private static VolumeRestore? AsHistory(VolumeRestore restore)
    {
        if (restore is not { IsRecovery: false, Progress.Outcome: RestoreProgress.Types.Outcome.Succeeded })
        {
            return null;
        }

        var row = new VolumeRestore(restore) { Stage = VolumeRestore.Types.Stage.Done, SourceNodeId = "", Plan = null };
        row.Progress.Step = RestoreProgress.Types.Step.Ended;
        row.Progress.IsStepDone = true;
        row.Progress.EndedAt ??= restore.Meta.UpdatedAt;
        row.Progress.AsidePath = "";
        row.Progress.VersionChange = null;
        row.Progress.NewerCopyIds.Clear();
        return row;
    }

    private bool HasSurvivingSetAside(VolumeRestore restore) =>
        restore is { IsRecovery: false, Progress: { Step: RestoreProgress.Types.Step.Ended, AsidePath.Length: > 0 } }
        && Survives(restore.TargetNodeId);

    private BackupRecord RecoverRecord(BackupRecord stored)
    {
        var record = new BackupRecord(stored) { IsRequested = false, IsRunning = false };
        if (record.Id == BackupNames.State && Snapshot is not null)
        {
            record.LastGood = new BackupResult { Snapshot = Snapshot };
            record.Error = "";
        }
        else if (stored.IsRunning)
        {
            // The state does not know the result, so it is due again.
            record.AttemptedAt = null;
        }

        return record;
    }

    private Cluster RecoverCluster(Cluster stored)
    {
        var cluster = stored.Clone();
        CertificateBlacklist.DropExpired(cluster, now);
        foreach (var node in RetiredNodes)
        {
            CertificateBlacklist.Add(cluster, node, now);
        }

        // The old managers must learn of their removal if they return, but never from a rehearsal.
        cluster.GroupOrigin = GroupOrigins.WithEvicted(backup, backup.All<Manager>(), now);
        if (Rehearsal is not null)
        {
            cluster.GroupOrigin = null;
            RehearsalAuthority.Replace(cluster, now);
        }

        return cluster;
    }

    private static Node RecoverNode(Node stored)
    {
        var node = stored.Clone();
        if (node.FormerManager?.ApiSocket.Length > 0)
        {
            // The socket of a member engine's tasks was a retired manager's.
            node.FormerManager = new FormerManager();
        }

        if (node.Status?.State == NodeStatus.Types.State.Ready)
        {
            // It has yet to show that it has survived.
            node.Status.State = NodeStatus.Types.State.Unknown;
        }

        return node;
    }

    private SwarmTask? RecoverTask(SwarmTask task)
    {
        if (task.HasEnded() || Survives(task.NodeId))
        {
            return task.Clone();
        }

        // The scheduler would place it in spite of its service's hold.
        if (task.NodeId.Length == 0)
        {
            return null;
        }

        return task.EndedAs(TaskState.Orphaned, now, "Task belonged to a node that a recovery has retired");
    }

    private BackupTarget NewTarget()
    {
        var target = backup.Find<BackupTarget>(BackupTarget.RowId)?.Clone()
            ?? throw new InvalidDataException("the backup of the cluster state has no backup settings");
        target.Access = Access;
        target.Password = Password;
        return target;
    }

    private Recovery NewRecovery()
    {
        // Its services had no tasks while they were held, and its lost nodes are no longer in the state.
        var earlier = backup.Find<Recovery>(Recovery.RowId) is { IsDone: false } row ? row.Clone() : new Recovery();
        var running = backup.All<Service>()
            .Where(service => !service.IsJob() && !service.IsStopped() && !service.PendingDelete)
            .Where(service => earlier.RunningServiceIds.Contains(service.Id) || HasActiveTask(service))
            .UnionBy(backup.All<Service>().Where(Interrupted.AwaitsStart), service => service.Id);
        return new Recovery
        {
            Id = Recovery.RowId,
            Meta = NewMeta(),
            Nodes = { backup.All<Node>().Select(FormerNodeOf).Concat(earlier.Nodes).DistinctBy(node => node.Id) },
            NodeWait = NodeWait,
            Before = Before,
            Series = { Series },
            Notes = { Interrupted.Notes },
            IsRehearsal = Rehearsal is not null,
            ServiceIds = { Rehearsal?.Services.Select(service => service.Id) ?? [] },
            RunningServiceIds = { running.Select(service => service.Id) },
        };
    }

    private bool HasActiveTask(Service service) =>
        backup.Tasks.OfService(service.Id).Any(task => task.IsWanted() && !task.HasEnded());

    private static Recovery.Types.FormerNode FormerNodeOf(Node node) => new()
    {
        Id = node.Id,
        Hostname = node.Description?.Hostname ?? "",
        Address = node.Status?.Addr ?? "",
        Labels = { node.Spec?.Annotations?.Labels ?? [] },
        EngineLabels = { node.Description?.Engine?.Labels ?? [] },
    };

    private IEnumerable<VolumeRestore> NewRestores()
    {
        var copies = MountUser.AllIn(backup)
            .Where(user => !LocalMounts.IsBind(user.Source))
            .Where(user => !GlobalMounts.IsOfNode(user.Claim.Id) || LostBinds.WasBackedUp(backup, user))
            .Select(user => user.Claim)
            .Where(claim => Rehearsal?.Includes(claim) != false)
            .GroupBy(claim => (claim.NodeId, claim.Volume));
        foreach (var claims in copies)
        {
            var (nodeId, volume) = claims.Key;
            var id = $"recovery/{nodeId}/{volume}";
            var copy = backup.Find<VolumeCopy>(VolumeCopy.IdOf(nodeId, volume));
            yield return new VolumeRestore
            {
                Id = id,
                Meta = NewMeta(),
                Volume = volume,
                Stage = VolumeRestore.Types.Stage.Waiting,
                IsRecovery = true,
                SourceNodeId = nodeId,
                ClaimIds = { claims.Select(claim => claim.Id).Order(StringComparer.Ordinal) },
                Lost = (copy?.Expected ?? copy?.Identity ?? backup.Find<VolumeRestore>(id)?.Lost)?.Clone(),
            };
        }
    }

    private Meta NewMeta() => new()
    {
        Version = new ObjectVersion { Index = backup.Version },
        CreatedAt = Timestamp.FromDateTimeOffset(now),
        UpdatedAt = Timestamp.FromDateTimeOffset(now),
    };
}
