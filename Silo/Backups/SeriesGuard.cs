using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Backups;
using SwarmOrleans.Control.Calls;
using SwarmOrleans.Restic;
using SwarmOrleans.Store;

namespace SwarmOrleans.Silo.OffsiteBackups;

/// <summary>Finds other swarms in the state's repository, to which each writes after any volume (BAK-21).</summary>
internal sealed class SeriesGuard(ISwarmStore store, TargetRepositories repositories, BackupWrites writes)
{
    public static UseCaseException Superseded(BackupTarget target) => UseCaseException.Precondition(
        $"{target.Access.Url} belongs to a swarm that was recovered from these backups; choose another path");

    /// <summary>How often a recovered swarm surveys. Old machines are most likely to return soon.</summary>
    public static TimeSpan IntervalOf(long series, DateTimeOffset now) =>
        TimeSpan.FromSeconds(Math.Clamp((now.ToUnixTimeSeconds() - series) / 10, 60, 3600));

    /// <summary>Stores in a repository's health what a list of its snapshots shows.</summary>
    public static void Note(RepositoryHealth health, SnapshotList list)
    {
        health.ForeignAt = list.Complete.LastOrDefault(snapshot => snapshot.IsForeign)?.Time;
        health.UnreadableIds.Clear();
        health.UnreadableIds.AddRange(list.UnreadableIds);
    }

    /// <summary>Records the other swarms, and marks this one's series on the target.</summary>
    public async Task SurveyAsync(BackupTarget target, CancellationToken cancellationToken)
    {
        try
        {
            await ReadAndMarkAsync(target, isCached: false, cancellationToken);
        }
        catch (Exception e) when (BackupOutcome.IsExpected(e))
        {
            // The next backup of the state reports it.
        }
    }

    /// <exception cref="UseCaseException">Another swarm has taken over the target.</exception>
    public Task RequireOwnershipAsync(BackupTarget target, CancellationToken cancellationToken) =>
        RequireOwnershipAsync(target, isCached: false, cancellationToken);

    /// <exception cref="UseCaseException">Another swarm has taken over the target.</exception>
    public async Task RequireOwnershipAsync(BackupTarget target, bool isCached, CancellationToken cancellationToken)
    {
        try
        {
            await ReadAndMarkAsync(target, isCached, cancellationToken);
        }
        catch (ResticException e) when (e.Error != ResticError.Unreachable)
        {
            // A broken repository of the state must not end the backups of volumes.
        }

        if (BackupHealth.Of(store.Current, BackupNames.State).SuccessorSeries > 0)
        {
            throw Superseded(target);
        }
    }

    private async Task ReadAndMarkAsync(BackupTarget target, bool isCached, CancellationToken cancellationToken)
    {
        var list = isCached
            ? await repositories.ReadCachedAsync(target, BackupNames.State, cancellationToken)
            : await repositories.ReadAsync(target, BackupNames.State, cancellationToken);
        var own = BackupHealth.OwnSeries(store.Current);
        var successor = list.Series.FirstOrDefault(series => series > own);
        await writes.UpdateAsync(target, BackupNames.State, Record, cancellationToken);
        if (own > 0 && successor == 0 && !list.Series.Contains(own))
        {
            await repositories.Open(target, BackupNames.State).MarkSeriesAsync(own, cancellationToken);
        }

        void Record(BackupRecord record)
        {
            Note(record.Health, list);
            record.Health.SuccessorSeries = successor;
        }
    }
}
