using SwarmOrleans.Contracts;
using SwarmOrleans.Control;
using SwarmOrleans.Silo.History;
using SwarmOrleans.Silo.Loops;
using SwarmOrleans.Store;

namespace SwarmOrleans.Silo.LocalVolumes;

/// <summary>Runs the operations on local volumes concurrently, and deletes old operations and the copies of removed nodes.</summary>
public sealed class LocalVolumeLoop(
    ISwarmStore store, IVolumeAgents agents, IIdSource ids, TimeProvider time, DecisionJournal? journal = null)
    : ILeaderLoop
{
    private const int RetainedOperations = 100;

    private readonly AsyncSignal _changed = new();

    /// <inheritdoc />
    public Task RunAsync(long term, CancellationToken cancellationToken)
    {
        var arbiter = new CopyArbiter(store, new VolumeOperations(store, agents, ids), time, term, journal);
        return LoopGroup.RunAsync(cancellationToken, FollowAsync, stop => OperateAsync(term, stop), arbiter.RunAsync);

        Task FollowAsync(CancellationToken stop) => store.FollowAsync(
            view => HandleAsync(view, view.All<VolumeCopy>().Where(c => view.Find<Node>(c.NodeId) is null), stop),
            batch => batch.Changes.Any(c => c is { Kind: ObjectKind.VolumeOperation, Action: ChangeAction.Create } || IsNodeRemoval(c))
                ? HandleAsync(batch.View, batch.Changes.Where(IsNodeRemoval).SelectMany(c => batch.View.LocalVolumes.CopiesOn(c.Id)), stop)
                : Task.CompletedTask,
            stop,
            ObjectKind.VolumeOperation, ObjectKind.Node);

        async Task HandleAsync(StoreView view, IEnumerable<IStoreObject> orphans, CancellationToken stop)
        {
            _changed.Set();
            var expired = view.All<VolumeOperation>().Where(o => o.Phase == VolumeOperation.Types.Phase.Done).OrderByDescending(o => o.Meta.Version.Index).Skip(RetainedOperations);
            await store.CommitAllAsync([.. orphans.Concat(expired).Select(row => new StoreTransaction().UnderTerm(term).Remove(row))], stop);
        }
    }

    // An unexpected error restarts the loop, which resumes every operation.
    private async Task OperateAsync(long term, CancellationToken cancellationToken)
    {
        var runner = new OperationRunner(store, agents, time, term, journal);
        await using var running = new RunningJobs<string>(_changed);
        while (true)
        {
            await running.SweepAsync(_ => false);
            StartNew();
            await _changed.WaitAsync(cancellationToken);
        }

        void StartNew()
        {
            var own = store.Current.LocalVolumes.ActiveOperations.Where(operation => operation.RestoreId.Length == 0);
            foreach (var id in own.Select(operation => operation.Id).Except(running.Jobs))
            {
                running.Start(id, stop => runner.RunAsync(id, stop));
            }
        }
    }

    private static bool IsNodeRemoval(StoreChange change) => change is { Kind: ObjectKind.Node, Action: ChangeAction.Remove };
}
