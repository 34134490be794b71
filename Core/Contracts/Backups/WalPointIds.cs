using System.Globalization;

namespace SwarmOrleans.Contracts;

/// <summary>
/// The IDs of points in time: wal-BASE-end for all WAL after a base backup, or wal-BASE-MICROSECONDS for the commits
/// before a Unix time. A client that confirms a plan by its IDs, even an older one, thus gets what it has shown.
/// A chain that continues the base backup's has its own ID in the place of BASE.
/// </summary>
internal static class WalPointIds
{
    private const int BaseLength = 8;
    private const int MaxDigits = 17;

    public static string Of(string baseId, DateTimeOffset? before)
    {
        var microseconds = (before - DateTimeOffset.UnixEpoch)?.Ticks / TimeSpan.TicksPerMicrosecond;
        var end = microseconds?.ToString(CultureInfo.InvariantCulture) ?? "end";
        return $"wal-{baseId[..Math.Min(BaseLength, baseId.Length)]}-{end}";
    }

    /// <summary>Null for any other text.</summary>
    public static (string BaseId, DateTimeOffset? Before)? Parse(string id)
    {
        if (id.ToLowerInvariant().Split('-') is not ["wal", { Length: BaseLength } baseId, var end])
        {
            return null;
        }

        if (end == "end")
        {
            return (baseId, null);
        }

        var isNumber = long.TryParse(end, NumberStyles.None, CultureInfo.InvariantCulture, out var microseconds);
        if (!isNumber || end.Length > MaxDigits)
        {
            return null;
        }

        return (baseId, DateTimeOffset.UnixEpoch.AddTicks(microseconds * TimeSpan.TicksPerMicrosecond));
    }
}
