using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Volumes;
using SwarmOrleans.Orchestration.Objects;
using SwarmOrleans.Orchestration.Scheduling;
using SwarmOrleans.Store;

namespace SwarmOrleans.Silo.LocalVolumes;

/// <summary>Feeds the scheduler with claims, and makes the corrections that must precede the next placement.</summary>
internal sealed class ClaimUpkeep(ISwarmStore store, Scheduler scheduler, long term)
{
    private readonly List<SwarmTask> _rejected = [];
    private bool _hasAdopted;

    public void Feed(StoreView view)
    {
        foreach (var row in new[] { ObjectKind.VolumeClaim, ObjectKind.VolumeCopy, ObjectKind.VolumeOperation, ObjectKind.Service }.SelectMany(view.All))
        {
            scheduler.SetVolumeRow(null, row);
        }

        _rejected.AddRange(view.All<VolumeClaim>().Select(c => view.Find<SwarmTask>(c.TaskId)).OfType<SwarmTask>().Where(IsRejected).DistinctBy(t => t.Id));
    }

    public void Feed(StoreChange change)
    {
        if (change.Kind is ObjectKind.VolumeClaim or ObjectKind.VolumeCopy or ObjectKind.VolumeOperation or ObjectKind.Service)
        {
            scheduler.SetVolumeRow(change.Old, change.New);
        }
        else if (change is { Kind: ObjectKind.Task, New: SwarmTask task } && IsRejected(task) && change.Old is SwarmTask old && old.Observed() < TaskState.Starting)
        {
            _rejected.Add(task);
        }
    }

    /// <returns>True if it has written, and the scheduler has to see that before it places anything.</returns>
    public async ValueTask<bool> CorrectAsync(CancellationToken cancellationToken)
    {
        var view = store.Current;
        var adopts = !_hasAdopted;
        if (!adopts && _rejected.Count == 0)
        {
            return false;
        }

        var writes = (adopts ? ClaimWrites.Missing(view) : []).Select(claim => new StoreTransaction().Create(claim))
            .Concat(_rejected.Select(task => ClaimWrites.Revert(view, task))).Where(t => !t.IsEmpty).Select(t => t.UnderTerm(term)).ToList();
        if (writes.Count == 0)
        {
            _hasAdopted = true;
            _rejected.Clear();
            return false;
        }

        await store.CommitAllAsync(writes, cancellationToken);
        return true;
    }

    private static bool IsRejected(SwarmTask task) => task.Status is { State: TaskState.Rejected, EndedByManager: false } && LocalMounts.Any(task.Spec);
}
