using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Images;
using SwarmOrleans.Silo.Loops;
using SwarmOrleans.Store;

namespace SwarmOrleans.Silo.Images;

/// <summary>On the leader, compares the running images with their tags once a day (VOL-33).</summary>
/// <param name="store">The replica.</param>
/// <param name="registries">Null if this manager asks none.</param>
/// <param name="time">Clock.</param>
internal sealed class TagCheckLoop(ISwarmStore store, RegistryConnector? registries, TimeProvider time) : ILeaderLoop
{
    private static readonly TimeSpan Interval = TimeSpan.FromMinutes(5);

    public async Task RunAsync(long term, CancellationToken cancellationToken)
    {
        while (true)
        {
            await time.DelayAsync(Interval, cancellationToken);
            await StepAsync(term, cancellationToken);
        }
    }

    public async Task StepAsync(long term, CancellationToken cancellationToken)
    {
        if (registries is not null && MovedTags.IsDue(store.Current, time.GetUtcNow()))
        {
            var check = await MovedTags.CheckAsync(store.Current, registries, time, cancellationToken);

            // After a conflict, the check is still due at the next step.
            var cluster = new Cluster(store.Current.Cluster!) { TagCheck = check };
            await store.CommitAsync(new StoreTransaction().UnderTerm(term).Update(cluster), cancellationToken);
        }
    }
}
