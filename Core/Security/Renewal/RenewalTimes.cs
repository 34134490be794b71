using SwarmOrleans.Utilities.Retries;

namespace SwarmOrleans.Security;

/// <summary>Schedules certificate renewal (CA-6), with jitter so that nodes that joined together do not renew together.</summary>
public static class RenewalTimes
{
    // 10, 15, 25, 45 seconds and so on: only the part above five seconds doubles.
    private static readonly Backoff Retries =
        new(TimeSpan.FromSeconds(10), TimeSpan.FromHours(1)) { Step = TimeSpan.FromSeconds(-5) };

    /// <summary>A time after half of the certificate's life and before four fifths of it.</summary>
    public static DateTimeOffset Draw(DateTimeOffset notBefore, DateTimeOffset notAfter, Random random)
    {
        var minutes = (int)(notAfter - notBefore).TotalMinutes;
        var (first, last) = (minutes / 2, minutes * 4L / 5);
        return notBefore + TimeSpan.FromMinutes(last > first ? random.NextInt64(first, last) : first);
    }

    /// <summary>Pause after <paramref name="failures"/> attempts that did not bring what was asked for.</summary>
    public static TimeSpan Backoff(int failures, Random random)
    {
        return Retries.JitteredAt(failures - 1L, random);
    }
}
