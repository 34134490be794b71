using Grpc.Core;
using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Backups;
using SwarmOrleans.Control.Calls;
using SwarmOrleans.Control.Objects;
using SwarmOrleans.Store;

namespace SwarmOrleans.Silo.OffsiteBackups;

/// <summary>Restores of projects and nodes, and what they set aside, over gRPC.</summary>
internal sealed class RestoreService(
    ISwarmStore store, RestorePlanner planner, RestoreWrites writes, MachineProbes machines)
    : RestoreControl.RestoreControlBase
{
    public override Task<VolumeRestoreList> StartRestore(StartRestoreRequest request, ServerCallContext context) =>
        StartAsync(request, context);

    public override Task<VolumeRestoreList> UndoRestore(NamedRestoreRequest request, ServerCallContext context) =>
        StartAsync(request, context);

    public override Task<VolumeRestoreList> DiscardSetAside(NamedRestoreRequest request, ServerCallContext context) =>
        AnswerAsync(() => writes.DiscardAsync(request.Name, context.CancellationToken));

    public override Task<VolumeRestoreList> GetRestore(GetVolumeRestoreRequest request, ServerCallContext context) =>
        AnswerAsync(() => FindAsync(request.Id, context.CancellationToken));

    public override Task<VolumeRestoreList> UpgradeDatabase(
        UpgradeDatabaseRequest request, ServerCallContext context) =>
        StartAsync(request, context);

    public override Task<ProbeMachineResponse> ProbeMachine(ProbeMachineRequest request, ServerCallContext context) =>
        BackupControlService.AnswerAsync(async () =>
        {
            var view = await store.ViewAsync(context.CancellationToken);
            var node = view.Find<Node>(request.NodeId) ?? throw UseCaseException.NotFound("node", request.NodeId);
            return await machines.ProbeAsync(view, node.Id, context.CancellationToken);
        });

    private static Task<VolumeRestoreList> AnswerAsync(Func<Task<List<VolumeRestore>>> call) =>
        BackupControlService.AnswerAsync(async () => new VolumeRestoreList { Volumes = { await call() } });

    private Task<VolumeRestoreList> StartAsync(RestoreOrder order, ServerCallContext context) =>
        BackupControlService.AnswerAsync(() => planner.StartAsync(order, context.CancellationToken));

    private async Task<List<VolumeRestore>> FindAsync(string id, CancellationToken cancellationToken)
    {
        var view = await store.ViewAsync(cancellationToken);
        return RestoreFacts.GroupOf(
            view, view.Find<VolumeRestore>(id) ?? throw UseCaseException.NotFound("restore", id));
    }
}
