using System.Security.Cryptography;
using System.Text;
using SwarmOrleans.Contracts;
using SwarmOrleans.Store;

namespace SwarmOrleans.Control.Backups;

/// <summary>Lets only an explicit choice change a retention, also after backups were off (BAK-44). Pure.</summary>
public static class RetentionGuard
{
    private const int MaxRemembered = 16;
    private const uint FrequentHours = 24;

    /// <summary>A unit's retention. The last ten of frequent backups would span less than an hour.</summary>
    public static BackupSettings Of(StoreView view, BackupUnit unit, BackupSettings settings, DateTimeOffset now)
    {
        // The state follows every volume.
        var units = unit.IsVolume ? [unit] : BackupUnits.Of(view);
        var isFrequent = units.Exists(other => BackupTimes.IsFrequent(other, settings, now));
        return settings.HasKeepHourly || !isFrequent ? settings : new(settings) { KeepHourly = FrequentHours };
    }

    /// <summary>Whether the target's backups may have been kept by a longer retention, which is not known.</summary>
    public static bool IsInDoubt(StoreView view, EnableBackupsRequest request)
    {
        var isChosen = ExplicitIn(request) is { Last: true, Daily: true, Weekly: true, Monthly: true };
        return !isChosen && !KnownIn(view).Exists(known => known.TargetHash == HashOf(request.Access));
    }

    /// <summary>The settings to store. An unknown target may be a copy of the last one, and follows that.</summary>
    internal static BackupSettings Resolve(StoreView view, EnableBackupsRequest request)
    {
        var all = KnownIn(view);
        var wanted = request.Settings;
        var kept = all.Find(known => known.TargetHash == HashOf(request.Access)) ?? all.LastOrDefault();
        if (kept is null)
        {
            return wanted;
        }

        if (kept.HasKeepHourly && !wanted.HasKeepHourly)
        {
            wanted = new BackupSettings(wanted) { KeepHourly = kept.KeepHourly };
        }

        var chosen = ExplicitIn(request);
        return new BackupSettings(wanted)
        {
            KeepLast = chosen.Last ? wanted.KeepLast : kept.KeepLast,
            KeepDaily = chosen.Daily ? wanted.KeepDaily : kept.KeepDaily,
            KeepWeekly = chosen.Weekly ? wanted.KeepWeekly : kept.KeepWeekly,
            KeepMonthly = chosen.Monthly ? wanted.KeepMonthly : kept.KeepMonthly,
        };
    }

    /// <summary>Stores the present target's retention in a transaction that ends the use of that target.</summary>
    internal static StoreTransaction Remember(StoreTransaction transaction, StoreView view)
    {
        var cluster = view.Cluster!.Clone();
        cluster.FormerRetentions.Clear();
        cluster.FormerRetentions.AddRange(KnownIn(view).TakeLast(MaxRemembered).Select(known => known.Clone()));
        return transaction.Update(cluster);
    }

    // Oldest first.
    private static List<FormerRetention> KnownIn(StoreView view)
    {
        var all = view.Cluster?.FormerRetentions.ToList() ?? [];
        if (view.Find<BackupTarget>(BackupTarget.RowId) is { } target)
        {
            all.RemoveAll(known => known.TargetHash == HashOf(target.Access));
            all.Add(new FormerRetention
            {
                TargetHash = HashOf(target.Access),
                KeepLast = target.Settings.KeepLast,
                KeepDaily = target.Settings.KeepDaily,
                KeepWeekly = target.Settings.KeepWeekly,
                KeepMonthly = target.Settings.KeepMonthly,
            });
            if (target.Settings.HasKeepHourly)
            {
                all[^1].KeepHourly = target.Settings.KeepHourly;
            }
        }

        return all;
    }

    // The swarmctl of earlier releases sends these numbers for omitted flags.
    private static ExplicitRetention ExplicitIn(EnableBackupsRequest request) => request.ExplicitRetention ?? new()
    {
        Last = request.Settings.KeepLast != 10,
        Daily = request.Settings.KeepDaily != 7,
        Weekly = request.Settings.KeepWeekly != 4,
        Monthly = request.Settings.KeepMonthly != 6,
    };

    // More users may read the cluster object than the backups' settings.
    private static string HashOf(TargetAccess access) =>
        Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(access.Url)));
}
