using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Calls;
using SwarmOrleans.Control.Objects;
using SwarmOrleans.Store;
using State = SwarmOrleans.Contracts.WalStream.Types.State;

namespace SwarmOrleans.Control.Backups;

/// <summary>The base backups of a stream. They are a unit with a repository of its own. Pure.</summary>
public static class BaseBackups
{
    private const long MaxReplayBytes = 4L << 30;
    private const long MinEarlyBytes = 64 << 20;

    private static readonly TimeSpan EarlyInterval = TimeSpan.FromMinutes(10);
    private static readonly TimeSpan StartWait = TimeSpan.FromMinutes(5);
    private static readonly TimeSpan ErrorWait = TimeSpan.FromSeconds(30);

    /// <summary>All units, and then those of base backups, which are no data of their own.</summary>
    public static List<BackupUnit> WithAllUnits(StoreView view) => [.. BackupUnits.Of(view), .. UnitsOf(view)];

    /// <summary>The stream of such a unit; null for another unit, or if it has no row yet.</summary>
    public static WalStream? StreamOf(StoreView view, BackupUnit unit) =>
        unit.Mode == BackupMode.Base ? view.Find<WalStream>(unit.Id[BackupNames.WalPrefix.Length..]) : null;

    internal static IEnumerable<BackupUnit> UnitsOf(StoreView view) =>
        from source in WalSources.Of(view)
        let refusal = source.Refusal.Length > 0 ? source.Refusal : view.Find<WalStream>(source.Unit.Id)?.Refusal ?? ""
        select source.Unit with
        {
            Id = BackupNames.WalPrefix + source.Unit.Id,
            Repository = BackupNames.WalPrefix + source.Unit.Repository,
            Mode = BackupMode.Base,
            Claims = [.. source.Unit.Claims.Prepend(source.Claim).Distinct()],
            Service = view.FindByName<Service>(source.Claim.Service),
            Gap = refusal.Length > 0 ? BackupGap.NotStreamed : BackupGap.None,
            Refusal = refusal,
        };

    /// <summary>Whether it is such a unit, and has no stream that the WAL after a base backup would reach.</summary>
    internal static bool LacksStream(StoreView view, BackupUnit unit) =>
        unit.Mode == BackupMode.Base && StreamOf(view, unit)?.State is null or State.Disconnected;

    /// <summary>Whether it waits for its stream. A request waits only for a while, and then fails.</summary>
    internal static bool Waits(StoreView view, BackupUnit unit, BackupRecord record, DateTimeOffset now)
    {
        if (!LacksStream(view, unit))
        {
            // After a rollback, the base backup would join the WAL of another history.
            return StreamOf(view, unit) is { } connected && WalWitness.IsAwaited(connected);
        }

        var isStarting = StreamOf(view, unit) is { Error: "" } row && WalSources.TaskOf(view, row) is not null;
        var waited = now - record.Meta.UpdatedAt?.ToDateTimeOffset();
        return !record.IsRequested || waited < (isStarting ? StartWait : ErrorWait);
    }

    /// <summary>Whether its chain needs one before it is scheduled: as its first, or because its spool fills.</summary>
    internal static bool IsNeeded(StoreView view, BackupUnit unit, BackupRecord record, DateTimeOffset now)
    {
        if (StreamOf(view, unit)?.OpenChain() is not { } chain)
        {
            return false;
        }

        var attempted = record.AttemptedAt?.ToDateTimeOffset();
        if (record.Error.Length > 0 && attempted > chain.CreatedAt.ToDateTimeOffset())
        {
            return false;
        }

        if (record.LastGood?.Snapshot is not { Wal: { } span } last || span.ChainId != chain.Id)
        {
            return true;
        }

        var written = (long)(chain.Received?.End ?? 0) - (long)span.End;
        var limit = Math.Min(Math.Max(MaxReplayBytes, 2 * last.SizeBytes), Math.Max(MinEarlyBytes, chain.RoomBytes));
        return written > limit && now - attempted > EarlyInterval;
    }

    /// <exception cref="UseCaseException">Its stream is not connected.</exception>
    internal static void Complete(StoreView view, BackupUnit unit, BackupCommand command)
    {
        if (StreamOf(view, unit) is not { } row || WalSources.TaskOf(view, row) is not { } task)
        {
            throw UseCaseException.Precondition("its server is not running");
        }

        if (LacksStream(view, unit) || row.OpenChain() is not { Received: { } received } chain)
        {
            var cause = row.Error.Length > 0 ? $": {row.Error}" : "";
            throw UseCaseException.Precondition($"its WAL is not being received{cause}");
        }

        command.TaskId = task.Id;
        command.DescribeCommand = WalCommands.Script(view, row, task, "describe").Script;
        command.PausesWriters = DumpCoverage.OtherWritersOf(view, unit).Any(user => user.Mode >= BackupMode.Pause);
        var server = new PostgresServer(row.Server) { StartTime = received.Server.StartTime };
        command.Items[0].Snapshot.Wal = new WalSpan { ChainId = chain.Id, Server = server };
    }
}
