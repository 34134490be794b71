using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Calls;
using SwarmOrleans.Control.Volumes;
using SwarmOrleans.Store;
using Source = SwarmOrleans.Contracts.RestoreProgress.Types.Source;

namespace SwarmOrleans.Control.Backups;

/// <summary>
/// All that differs between the kinds of orders: which volumes they mean, and which backups. Refusals are
/// <see cref="UseCaseException"/>s. Pure.
/// </summary>
internal static class RestoreOrders
{
    /// <summary>The nodes that must have answered, or be DOWN, before the order's data can count as intact.</summary>
    public static IEnumerable<string> NodesOf(StoreView view, RestoreOrder order) => order switch
    {
        StartRestoreRequest request => ProjectRestores.NodesOf(view, request),
        RestoreFromBackupRequest { NodeId.Length: > 0 } request =>
            view.LocalVolumes.ClaimsOf(BindUnits.PathOr(view, request.Volume)).Select(claim => claim.NodeId),
        _ => [],
    };

    /// <summary>Null if the order takes no backups.</summary>
    public static RestoreWish? WishOf(StoreView view, RestoreOrder order, DateTimeOffset now)
    {
        if (order is StartRestoreRequest or RestoreFromBackupRequest)
        {
            BackupWrites.TargetIn(view);
        }

        return order switch
        {
            StartRestoreRequest request => RestoreWish.Of(request, now),
            RestoreFromBackupRequest request => RestoreWish.Of(WithPaths(view, request), now),
            RecoveredVolume => RestoreWish.OfRecovery(view, now),
            _ => null,
        };
    }

    /// <summary>What must be known before its volumes are.</summary>
    public static IEnumerable<Question> QuestionsOf(StoreView view, RestoreOrder order) =>
        order is UpgradeDatabaseRequest request ? [ServerOf(view, request)] : [];

    public static List<RestorePart> PartsOf(
        StoreView view, RestoreOrder order, PlanFacts facts, IIdSource ids, DateTimeOffset now) => order switch
        {
            StartRestoreRequest { BackupOf.Length: > 0 } request =>
                Whole(new ProjectCopies(view, request, ids).Prepare()),
            StartRestoreRequest request => new ProjectRestores(view, request, ids).Split(),
            RestoreFromBackupRequest request => Whole(OfVolume(view, WithPaths(view, request), ids)),
            ArchiveImport archive => Whole(OfArchive(view, archive, ids)),
            RecoveredVolume recovered => Whole(OfRecovery(view, recovered.Waiting, ids)),
            NamedRestoreRequest request => Whole(RestoreUndos.Of(view, request, ids)),
            UpgradeDatabaseRequest request => Whole(OfUpgrade(view, request, facts, ids, now)),
        };

    private static List<RestorePart> Whole(PreparedRestore restore) => [new(restore.Rows[0].Volume, _ => restore)];

    // A volume on a data disk is backed up as the bind mount of its directory.
    private static RestoreFromBackupRequest WithPaths(StoreView view, RestoreFromBackupRequest request) => new(request)
    {
        Volume = BindUnits.PathOr(view, request.Volume),
        BackupOf = BindUnits.PathOr(view, request.BackupOf),
    };

    private static PreparedRestore OfVolume(StoreView view, RestoreFromBackupRequest request, IIdSource ids)
    {
        var volume = new LocalVolumeRequest
        {
            Volume = request.Volume,
            NodeId = request.NodeId,
            FromNodeId = request.FromNodeId,
            Force = request.Force,
        };
        var row = LocalMounts.IsBind(request.Volume)
            ? RestoreRows.OfBind(view, request, ids)
            : RestoreRows.Of(view, OperationPlans.Of(VolumeOperation.Types.Type.Restore, volume, view), ids);
        if (request.BackupOf.Length > 0)
        {
            RestoreRows.SetOrigin(view, row, request.BackupOf);
        }

        return new PreparedRestore([row], new RestorePlan { DiscardsFormer = request.DiscardsFormer }, []);
    }

    private static PreparedRestore OfArchive(StoreView view, ArchiveImport archive, IIdSource ids)
    {
        var row = RestoreRows.Of(view, archive.Operation, ids);
        row.Progress.Source = Source.Archive;
        return new PreparedRestore([row], new RestorePlan { DiscardsFormer = archive.DiscardsFormer }, []);
    }

    private static PreparedRestore OfRecovery(StoreView view, VolumeRestore waiting, IIdSource ids)
    {
        var row = RestoreRows.Prepare(view, waiting, ids.NewId(), []);
        row.HasNoBackup = false;

        // The snapshot of an earlier attempt is chosen anew.
        row.Snapshot = null;
        return new PreparedRestore([row], new RestorePlan(), []);
    }

    private static ServerQuestion ServerOf(StoreView view, UpgradeDatabaseRequest request) =>
        new(new UpgradePlans(view, request).FindServer());

    private static PreparedRestore OfUpgrade(
        StoreView view, UpgradeDatabaseRequest request, PlanFacts facts, IIdSource ids, DateTimeOffset now)
    {
        var plans = new UpgradePlans(view, request);
        var server = ServerOf(view, request);
        if (facts.FailureOf(server) is { } failure)
        {
            throw plans.Refusal(failure.Message);
        }

        return plans.Prepare(facts.AnswerTo<ServerFacts>(server), ids, now);
    }
}
