using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Calls;
using SwarmOrleans.Control.Objects;
using SwarmOrleans.Orchestration.Objects;
using SwarmOrleans.Store;
using Type = SwarmOrleans.Contracts.VolumeOperation.Types.Type;

namespace SwarmOrleans.Control.Volumes;

/// <summary>Checks, starts and cancels operations on local volumes. The leader carries them out.</summary>
public sealed class VolumeOperations(ISwarmStore store, IVolumeAgents agents, IVolumeBackups backups, IIdSource ids)
{
    internal const string Cancelled = "it was cancelled";

    private const int MaxActive = 32;
    private const int MaxTargetsAsked = 10;

    /// <summary>The operation for a request, checked against the store and the agents. Nothing is stored or stopped.</summary>
    /// <exception cref="UseCaseException">It is refused.</exception>
    public async Task<VolumeOperation> CheckAsync(Type type, LocalVolumeRequest request, CancellationToken cancellationToken)
    {
        var operation = PlanOf(type, request, await store.ViewAsync(cancellationToken));
        await AskAgentsAsync(operation, type == Type.Backup && request.Live, 0, cancellationToken);
        return operation;
    }

    /// <summary>Stores a checked operation, which locks its volumes and stops their users.</summary>
    public async Task<VolumeOperation> StartAsync(VolumeOperation approved, LocalVolumeRequest request, CancellationToken cancellationToken)
    {
        var id = ids.NewId();
        await store.DecideAsync(await store.ViewAsync(cancellationToken), Create, cancellationToken);
        return store.Current.Find<VolumeOperation>(id)!;

        StoreTransaction Create(StoreView view)
        {
            var operation = PlanOf(approved.Type, request, view);
            if (!operation.Volumes.Equals(approved.Volumes) || !operation.NodeIds.SequenceEqual(approved.NodeIds))
            {
                throw UseCaseException.Precondition($"the claims on volume {request.Volume} have changed; try again");
            }

            if (view.LocalVolumes.ActiveOperations.Count >= MaxActive)
            {
                throw UseCaseException.Precondition($"at most {MaxActive} volume operations can be in progress");
            }

            (operation.Id, operation.TotalBytes) = (id, approved.TotalBytes);
            operation.StartVersion = view.Version + 1;
            var transaction = new StoreTransaction().Create(operation);
            StoreKeys.VolumeLocks(operation).ToList().ForEach(key => transaction.RequireKeyFree(ObjectKind.VolumeOperation, key));
            foreach (var claim in OperationWrites.SourceClaims(view, operation))
            {
                if (operation.Type is Type.Move or Type.Restore)
                {
                    // The claim's new version shows that the store knows of the marks that a rollback leaves.
                    transaction.Update(claim.Clone());
                }
                else
                {
                    transaction.RequireUnchanged(claim);
                }
            }

            if (request.KeepsMinReady)
            {
                // So that it conflicts with other moves, and with a reconciler that stops another replica.
                foreach (var progress in operation.ServiceIds.Select(view.Find<ServiceProgress>))
                {
                    if (progress is not null && view.Find<Service>(progress.Id) is { Spec.MinReady: > 0 })
                    {
                        transaction.Update(progress.Clone());
                    }
                }
            }

            return transaction;
        }
    }

    /// <summary>The operation with that id.</summary>
    public async Task<VolumeOperation> GetAsync(string id, CancellationToken cancellationToken)
    {
        var view = await store.ViewAsync(cancellationToken);
        if (view.Find<VolumeRestore>(id) is { Progress: not null } restore)
        {
            return restore.AsOperation();
        }

        return view.Find<VolumeOperation>(id) ?? throw UseCaseException.NotFound("volume operation", id);
    }

    /// <summary>Ends a volume's operation at once. Its tasks then follow their own policy.</summary>
    public async Task<VolumeOperation> CancelAsync(LocalVolumeRequest request, CancellationToken cancellationToken)
    {
        VolumeOperation? ended = null;
        await store.DecideAsync(await store.ViewAsync(cancellationToken), Cancel, cancellationToken);
        return ended!;

        StoreTransaction Cancel(StoreView view)
        {
            var active = view.LocalVolumes.ActiveOperations.Where(o => o.Volumes.Contains(request.Volume) && (request.NodeId.Length == 0 || o.NodeIds.Contains(request.NodeId))).ToList();
            if (active.Where(o => o.IsLocking).DistinctBy(o => o.RestoreId.Length > 0 ? o.RestoreId : o.Id).Count() > 1)
            {
                throw UseCaseException.Invalid($"volume {request.Volume} has several operations in progress; choose one with --node");
            }

            var transaction = new StoreTransaction();
            var restore = backups.CancelRestores(transaction, view, request);
            if (restore?.IsInProgress() == true)
            {
                ended = restore.AsOperation();
                return transaction;
            }

            active.RemoveAll(o => o.RestoreId.Length > 0);
            if (restore is not null && !active.Exists(o => o.IsLocking))
            {
                ended = RestoreFacts.CancelledOperation(restore);
                return transaction;
            }

            var operation = active.MinBy(o => o.Phase) ?? throw new UseCaseException(UseCaseError.NotFound, $"volume {request.Volume} has no operation in progress");
            ended = operation.IsLocking ? OperationSteps.RolledBack(operation, Cancelled) : operation.Clone();
            ended.Phase = VolumeOperation.Types.Phase.Done;
            return transaction.Update(ended);
        }
    }

    /// <summary>A move for each group of a node's claimed volumes, to the least loaded node that passes every check.</summary>
    public async Task<PlanVolumeMovesResponse> PlanMovesAsync(string nodeId, CancellationToken cancellationToken)
    {
        var view = await store.ViewAsync(cancellationToken);
        if (nodeId.Length == 0)
        {
            throw UseCaseException.Invalid("node_id is required");
        }

        var volumes = LocalVolumeQueries.List(view, nodeId: nodeId);
        foreach (var bind in volumes.Where(volume => LocalMounts.IsBind(volume.Name)))
        {
            if (bind.Users.Intersect(bind.Claims).FirstOrDefault() is { } user)
            {
                throw OperationPlans.UnmovableBind(view, nodeId, user, bind.Name);
            }
        }

        var moves = await PlanMovesAsync(view, volumes.FindAll(MovesInDrain), cancellationToken);
        return new PlanVolumeMovesResponse { Moves = { moves } };
    }

    internal static bool MovesInDrain(LocalVolume volume) =>
        volume is { State: LocalVolume.Types.State.Claimed } and ({ Claims.Count: > 0 } or { Users.Count: 0 })
        && !LocalMounts.IsBind(volume.Name);

    internal async Task<List<VolumeOperation>> PlanMovesAsync(
        StoreView view, List<LocalVolume> volumes, CancellationToken cancellationToken)
    {
        var moves = new List<VolumeOperation>();
        foreach (var volume in volumes.Where(volume => !moves.Exists(move => move.Volumes.Contains(volume.Name))))
        {
            moves.Add(await PlanMoveAsync(view, volume, moves, cancellationToken));
        }

        return moves;
    }

    private async Task<VolumeOperation> PlanMoveAsync(StoreView view, LocalVolume volume, IList<VolumeOperation> planned, CancellationToken cancellationToken)
    {
        var (problems, asked) = (new List<string>(), 0);
        var targets = view.All<Node>().Where(n => n.Id != volume.NodeId && TaskFacts.IsOpen(n))
            .OrderBy(n => view.Tasks.OfNode(n.Id).Count(t => t.IsOnNode()) + planned.Count(m => m.TargetNodeId == n.Id)).ThenBy(n => n.DisplayName(), StringComparer.Ordinal);
        foreach (var target in targets.TakeWhile(_ => asked < MaxTargetsAsked))
        {
            try
            {
                var request = new LocalVolumeRequest
                {
                    Volume = volume.Name,
                    FromNodeId = volume.NodeId,
                    NodeId = target.Id,
                    KeepsMinReady = true,
                };
                var move = OperationPlans.Of(Type.Move, request, view);
                asked++;
                await AskAgentsAsync(move, isLive: false, planned.Where(m => m.TargetNodeId == target.Id).Sum(m => m.TotalBytes), cancellationToken);
                return move;
            }
            catch (Exception e) when (e is UseCaseException or NodeStreamException)
            {
                // The drain's own --force means something else.
                problems.Add(e.Message.Replace("use --force", "use \"swarmctl volume move --force\"", StringComparison.Ordinal));
            }
        }

        throw UseCaseException.Precondition(
            $"cannot move volume {volume.Name}: {string.Join("; ", problems.Distinct().Take(MaxTargetsAsked).DefaultIfEmpty("no other node is available"))}");
    }

    private async Task AskAgentsAsync(VolumeOperation operation, bool isLive, long plannedBytes, CancellationToken cancellationToken)
    {
        var answers = await Task.WhenAll(AskAsync(operation.SourceNodeId, measure: operation.Type == Type.Move), AskAsync(operation.TargetNodeId, measure: false));
        var (source, target) = (answers[0], answers[1]);
        operation.TotalBytes = source?.Volumes.Sum(v => v.SizeBytes) ?? 0;
        target?.FreeBytes -= plannedBytes;
        if (target is not null && OperationPreflight.NeedsRoom(operation, source, target))
        {
            var free = await agents.MakeRoomAsync(
                operation.TargetNodeId, operation.TotalBytes + plannedBytes, cancellationToken);
            target.FreeBytes = free - plannedBytes;
        }

        if (OperationPreflight.ProblemOf(operation, source, target, isLive) is { } problem)
        {
            throw UseCaseException.Precondition(problem);
        }

        async Task<NodeVolumes?> AskAsync(string nodeId, bool measure) =>
            OperationPlans.CopyingNodes(operation).Contains(nodeId) ? await agents.InspectAsync(nodeId, operation.Volumes, measure, cancellationToken) : null;
    }

    private VolumeOperation PlanOf(Type type, LocalVolumeRequest request, StoreView view) =>
        type == Type.Backup && LocalMounts.IsBind(request.Volume)
            ? backups.StopOfWriters(request, view)
            : OperationPlans.Of(type, request, view);
}
