using Google.Protobuf.WellKnownTypes;
using SwarmOrleans.Contracts;
using SwarmOrleans.Orchestration.Lifecycle;
using SwarmOrleans.Orchestration.Objects;
using SwarmOrleans.Utilities.Retries;

namespace SwarmOrleans.Control.Backups;

/// <summary>When a unit is due, retried and overdue (BAK-2). Pure.</summary>
public static class BackupTimes
{
    internal const string PauseLimitRule = "must be from 1s to 10m";

    // A database that is being initialized has nothing to lose yet.
    private static readonly TimeSpan FirstDelay = TimeSpan.FromMinutes(5);
    private static readonly Backoff Retries = new(TimeSpan.FromMinutes(1), TimeSpan.FromHours(1));
    private static readonly TimeSpan Grace = TimeSpan.FromHours(1);
    private static readonly TimeSpan MinBaseInterval = TimeSpan.FromHours(20);
    private static readonly TimeSpan MaxBaseInterval = TimeSpan.FromDays(2);

    /// <summary>When the next attempt is due; null if this manager cannot read the schedule.</summary>
    public static DateTimeOffset? DueAt(
        BackupUnit unit, BackupRecord status, BackupSettings settings, DateTimeOffset now)
    {
        if (status.AttemptedAt?.ToDateTimeOffset() is not { } attempted)
        {
            return CreationOf(status, now) + FirstDelay;
        }

        // An attempt by a clock that was far ahead must not put off all later ones.
        var hasNewMode = status.Error.Length > 0 && status.AttemptedMode != unit.Mode;
        if (hasNewMode || attempted > now + Grace)
        {
            return now;
        }

        var next = Next(unit, settings, attempted);
        var retry = status.RetryAt?.ToDateTimeOffset();
        return next is null || retry < next ? retry : next;
    }

    /// <summary>From when the lack of a newer good backup is a problem.</summary>
    public static DateTimeOffset OverdueAt(
        BackupUnit unit, BackupRecord status, BackupSettings settings, DateTimeOffset now)
    {
        var period = PeriodOf(unit, settings, status.LastGood?.Snapshot.Time.ToDateTimeOffset() ?? now);
        var grace = period < Grace ? period.Value : Grace;
        if (status.LastGood is not { } good)
        {
            return CreationOf(status, now) + FirstDelay + grace;
        }

        var last = good.Snapshot.Time.ToDateTimeOffset();
        return (Next(unit, settings, last) ?? last) + good.Duration.Or(TimeSpan.Zero) + grace;
    }

    /// <summary>When an attempt is repeated after so many failures in a row.</summary>
    public static Timestamp RetryAt(uint failures, DateTimeOffset now) =>
        (now + Retries.At(failures - 1L)).ToTimestamp();

    /// <summary>The run of an attempt that starts now: that of its request, of its due time, or of a failure.</summary>
    public static string RunOf(BackupUnit unit, BackupRecord status, BackupSettings settings, DateTimeOffset now)
    {
        if (status.IsRequested)
        {
            return status.Run;
        }

        var due = status.AttemptedAt is null ? null : Next(unit, settings, status.AttemptedAt.ToDateTimeOffset());
        if (due <= now)
        {
            return FormattableString.Invariant($"due-{due.Value.ToUnixTimeSeconds()}");
        }

        return status.Error.Length > 0 ? status.Run : "";
    }

    /// <summary>When a recovered swarm's first backup is due: an old manager can expire the earlier ones.</summary>
    internal static DateTimeOffset? FirstOfSeries(BackupRecord status, long series) =>
        status.AttemptedAt?.Seconds < series ? DateTimeOffset.FromUnixTimeSeconds(series) + FirstDelay : null;

    /// <summary>The time between a unit's next two backups; null if this manager cannot read the schedule.</summary>
    internal static TimeSpan? PeriodOf(BackupUnit unit, BackupSettings settings, DateTimeOffset after) =>
        Next(unit, settings, after) is { } next ? Next(unit, settings, next) - next : null;

    /// <summary>Whether a unit is backed up more often than hourly, at least in some hours.</summary>
    internal static bool IsFrequent(BackupUnit unit, BackupSettings settings, DateTimeOffset now) =>
        PeriodOf(unit, settings, now) < Grace || PeriodOf(unit, settings, Next(unit, settings, now) ?? now) < Grace;

    internal static bool IsPauseLimit(TimeSpan? limit) =>
        limit >= TimeSpan.FromSeconds(1) && limit <= TimeSpan.FromMinutes(10);

    /// <summary>Null for a valid schedule.</summary>
    internal static string? ErrorOf(string cron, string timeZone)
    {
        try
        {
            CronSchedule.Parse(new JobSchedule { Cron = cron, TimeZone = timeZone });
            return null;
        }
        catch (FormatException e)
        {
            return e.Message;
        }
    }

    private static DateTimeOffset CreationOf(BackupRecord status, DateTimeOffset now) =>
        status.Meta?.CreatedAt?.ToDateTimeOffset() ?? now;

    private static DateTimeOffset? Next(BackupUnit unit, BackupSettings settings, DateTimeOffset after)
    {
        var own = BackupLabels.ValueOf(unit.Service?.Spec, BackupNames.ScheduleLabel);
        var cron = own.Length > 0 ? own : settings.Schedule;
        if (unit.Mode != BackupMode.Base)
        {
            return Next(cron, settings.TimeZone, after);
        }

        // A base backup only bounds the time of a replay.
        var next = Next(cron, settings.TimeZone, after + MinBaseInterval);
        return next < after + MaxBaseInterval ? next : after + MaxBaseInterval;
    }

    internal static DateTimeOffset? Next(string cron, string timeZone, DateTimeOffset after)
    {
        try
        {
            return CronSchedule.Parse(new JobSchedule { Cron = cron, TimeZone = timeZone }).Next(after);
        }
        catch (FormatException)
        {
            // This manager lacks the time zone. The backup becomes overdue, which is a problem.
            return null;
        }
    }
}
