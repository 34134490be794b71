using System.Globalization;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.Restic;

/// <summary>
/// A recovery starts a series of backups, which is named by its Unix time and ends all earlier ones (BAK-21). The
/// series is a part of restic's host, because the retention of every release selects by host. Pure.
/// </summary>
public static class BackupSeries
{
    private const char Separator = '@';

    /// <summary>The series of the state's repository, and a new one after all that it has.</summary>
    public static IReadOnlyList<long> Start(SnapshotList state, DateTimeOffset now)
    {
        var times = Eligible(state.Complete, state.Series).Select(snapshot => snapshot.Time.Seconds);
        var last = times.Concat(state.Series).DefaultIfEmpty().Max();
        return [.. state.Series, Math.Max(now.ToUnixTimeSeconds(), last + 1)];
    }

    /// <summary>The snapshots that were not written after the end of their series.</summary>
    public static IReadOnlyList<BackupSnapshot> Eligible(
        IReadOnlyList<BackupSnapshot> snapshots, IEnumerable<long> series)
    {
        var starts = series.Select(start => (Series: start, Time: start))
            .Concat(snapshots.Select(s => (s.Series, Time: Math.Min(s.Series, s.Time.Seconds))))
            .Distinct()
            .ToList();
        return [.. snapshots.Where(s => !starts.Exists(next => next.Series > s.Series && next.Time <= s.Time.Seconds))];
    }

    /// <summary>restic's host for a snapshot.</summary>
    public static string HostOf(BackupSnapshot snapshot)
    {
        return snapshot.Series == 0
            ? snapshot.Owner
            : string.Create(CultureInfo.InvariantCulture, $"{snapshot.Owner}{Separator}{snapshot.Series}");
    }

    internal static (string Owner, long Series) ParseHost(string host)
    {
        var at = host.LastIndexOf(Separator);
        var isNumber = uint.TryParse(host.AsSpan(at + 1), NumberStyles.None, CultureInfo.InvariantCulture, out var n);
        return at >= 0 && isNumber ? (host[..at], n) : (host, 0L);
    }
}
