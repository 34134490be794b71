namespace SwarmOrleans.Security;

/// <summary>Schedules certificate renewal (CA-6), with jitter so that nodes that joined together do not renew together.</summary>
public static class RenewalTimes
{
    private static readonly TimeSpan FirstBackoff = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan MaxBackoff = TimeSpan.FromHours(1);

    /// <summary>A time after half of the certificate's life and before four fifths of it.</summary>
    public static DateTimeOffset Draw(DateTimeOffset notBefore, DateTimeOffset notAfter, Random random)
    {
        ArgumentNullException.ThrowIfNull(random);
        var minutes = (int)(notAfter - notBefore).TotalMinutes;
        var (first, last) = (minutes / 2, minutes * 4L / 5);
        return notBefore + TimeSpan.FromMinutes(last > first ? random.NextInt64(first, last) : first);
    }

    /// <summary>Pause after <paramref name="failures"/> attempts that did not bring what was asked for.</summary>
    public static TimeSpan Backoff(int failures, Random random)
    {
        ArgumentNullException.ThrowIfNull(random);
        var limit = FirstBackoff + (FirstBackoff * Math.Pow(2, Math.Clamp(failures, 1, 20) - 1));
        return (limit < MaxBackoff ? limit : MaxBackoff) * random.NextDouble();
    }
}
