using SwarmOrleans.Silo.History;
using SwarmOrleans.Silo.Loops;
using SwarmOrleans.Store;

namespace SwarmOrleans.Silo.Scheduling;

/// <summary>Schedules tasks on the leader. Each placement is conditional on the term and on the versions of its node and volumes.</summary>
public sealed class SchedulerLoop(ISwarmStore store, TimeProvider time, DecisionJournal? journal = null) : ILeaderLoop
{
    /// <inheritdoc />
    public Task RunAsync(long term, CancellationToken cancellationToken)
    {
        PlacementWork? work = null;
        return store.FollowAsync(
            view =>
            {
                work = new PlacementWork(store, time, term, journal);
                work.Feed(view);
                return work.PlaceAsync(cancellationToken);
            },
            batch =>
            {
                foreach (var change in batch.Changes)
                {
                    work!.Feed(change);
                }

                // What has been committed meanwhile is coming: decide on it all at once.
                return batch.Version == store.Current.Version ? work!.PlaceAsync(cancellationToken) : Task.CompletedTask;
            },
            cancellationToken);
    }
}
