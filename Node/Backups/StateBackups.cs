using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Backups;
using SwarmOrleans.Restic;
using SwarmOrleans.Store;
using SwarmOrleans.Store.Backups;

namespace SwarmOrleans.Daemon.Recovering;

/// <summary>The backups of the cluster state on a target, and the one that a recovery begins with.</summary>
internal sealed class StateBackups(
    IRepository repository, RecoverOptions options, SnapshotList list, List<BackupSnapshot> eligible)
{
    /// <summary>The latest that can be listed, and that no replaced manager has written.</summary>
    public BackupSnapshot Chosen => eligible[^1];

    public IReadOnlyList<long> Series => list.Series;

    public IReadOnlyList<string> UnreadableIds => list.UnreadableIds;

    /// <exception cref="IOException">There is none to choose.</exception>
    public static async Task<StateBackups> ListAsync(
        IRepository repository, RecoverOptions options, CancellationToken cancellationToken)
    {
        var none = $"TARGET: {options.Access.Url} has no complete backup of a cluster state";
        SnapshotList list;
        try
        {
            list = await repository.ListAsync(cancellationToken);
        }
        catch (ResticException e) when (e.Error == ResticError.NoRepository)
        {
            throw new IOException(none, e);
        }
        catch (ResticException e) when (e.Error == ResticError.WrongPassword)
        {
            throw new IOException($"--password-file: wrong password for the backups in {options.Access.Url}", e);
        }

        var snapshots = BackupSeries.Eligible(list.Complete, list.Series);
        if (snapshots.Count == 0)
        {
            throw new IOException(list.UnreadableIds.Count == 0 ? none : $"{none} that can be read");
        }

        var eligible = snapshots.Where(snapshot => options.Before is null || snapshot.Time <= options.Before).ToList();
        if (eligible.Count == 0)
        {
            throw new IOException($"--before: the oldest backup of the cluster state is from {TimeOf(snapshots[0])}");
        }

        return new StateBackups(repository, options, list, eligible);
    }

    /// <summary>All complete ones, also those after the time that is asked for.</summary>
    public IReadOnlyList<BackupSnapshot> All => list.Complete;

    /// <summary>What the cluster begins with, from the state in the chosen one. A rehearsal starts no series.</summary>
    public RecoveredState Recover(StoreView backup, DateTimeOffset now) => new(backup, now)
    {
        Access = options.Access,
        Password = options.Password,
        NodeWait = options.NodeWait,
        Before = options.Before,
        Snapshot = Chosen,
        Series = options.Rehearsed is null ? BackupSeries.Start(list, now) : list.Series,
        Rehearsal = options.Rehearsed is null ? null : RehearsalScope.Of(backup, options.Rehearsed),
    };

    public async Task<SwarmStore> ReadAsync(CancellationToken cancellationToken)
    {
        SwarmStore? store = null;
        try
        {
            await repository.DumpAsync(
                Chosen.Id,
                BackupNames.StateFile,
                async (stream, stop) => store = (await ClusterBackup.ReadAsync(stream, options.Password, stop)).Store,
                cancellationToken);
        }
        catch (ResticException e) when (e.IsAboutRepository && eligible[0].Time < Chosen.Time)
        {
            // The volumes are backed up before the state, so their latest backups still count.
            var before = RecoverySummary.TimeOf(Chosen.Time.ToDateTimeOffset().AddSeconds(-1));
            throw new IOException(
                $"cannot read the cluster state of {TimeOf(Chosen)}: {e.Message}; "
                + $"to use the one before it, pass --before {before}",
                e);
        }

        return store!;
    }

    private static string TimeOf(BackupSnapshot snapshot) => RecoverySummary.TimeOf(snapshot.Time.ToDateTimeOffset());
}
