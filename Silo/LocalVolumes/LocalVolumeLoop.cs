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

    /// <inheritdoc />
    public async Task RunAsync(long term, CancellationToken cancellationToken)
    {
        var (runner, running, failure) = (new OperationRunner(store, agents, time, term, journal), new Dictionary<string, Task>(), new TaskCompletionSource<Task>());
        var arbiter = new CopyArbiter(store, new VolumeOperations(store, agents, ids), time, term, journal);
        try
        {
            await LoopGroup.RunAsync(cancellationToken, FollowAsync, RethrowAsync, arbiter.RunAsync);
        }
        finally
        {
            await Task.WhenAll(running.Values);
        }

        Task FollowAsync(CancellationToken stop) => store.FollowAsync(
            view => HandleAsync(view, view.All<VolumeCopy>().Where(c => view.Find<Node>(c.NodeId) is null), stop),
            batch => batch.Changes.Any(c => c is { Kind: ObjectKind.VolumeOperation, Action: ChangeAction.Create } || IsNodeRemoval(c))
                ? HandleAsync(batch.View, batch.Changes.Where(IsNodeRemoval).SelectMany(c => batch.View.LocalVolumes.CopiesOn(c.Id)), stop)
                : Task.CompletedTask,
            stop);

        async Task HandleAsync(StoreView view, IEnumerable<IStoreObject> orphans, CancellationToken stop)
        {
            running.Where(r => r.Value.IsCompleted).ToList().ForEach(r => running.Remove(r.Key));
            foreach (var operation in view.LocalVolumes.ActiveOperations.Where(o => !running.ContainsKey(o.Id)))
            {
                running.Add(operation.Id, WatchAsync(runner.RunAsync(operation.Id, stop)));
            }

            var expired = view.All<VolumeOperation>().Where(o => o.Phase == VolumeOperation.Types.Phase.Done).OrderByDescending(o => o.Meta.Version.Index).Skip(RetainedOperations);
            await store.CommitAllAsync([.. orphans.Concat(expired).Select(row => new StoreTransaction().UnderTerm(term).Remove(row))], stop);
        }

        // An unexpected error restarts the loop, which resumes every operation.
        async Task WatchAsync(Task run)
        {
            if (await Task.WhenAny(run) is { IsCompletedSuccessfully: false })
            {
                failure.TrySetResult(run);
            }
        }

        async Task RethrowAsync(CancellationToken stop)
        {
            await failure.Task.OrCancelledAsync(stop);
            await await failure.Task;
        }
    }

    private static bool IsNodeRemoval(StoreChange change) => change is { Kind: ObjectKind.Node, Action: ChangeAction.Remove };
}
