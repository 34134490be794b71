using System.Globalization;
using System.Text.RegularExpressions;
using Google.Protobuf.WellKnownTypes;

namespace SwarmOrleans.Compose.Grammars;

/// <summary>Parses a relative time (<c>10m</c>), a date with optional time and offset, or Unix seconds. The default time zone is the local one.</summary>
internal static partial class Timestamps
{
    public static Timestamp Parse(string field, string text, DateTimeOffset now)
    {
        if (SinceEpoch().IsMatch(text) && decimal.Parse(text, CultureInfo.InvariantCulture) is var seconds and < 253_402_300_800)
        {
            return new Timestamp { Seconds = (long)seconds, Nanos = (int)(seconds % 1 * 1_000_000_000) };
        }

        if (!text.Contains('-', StringComparison.Ordinal))
        {
            var age = Durations.ParseWithDays(field, text).ToTimeSpan();
            return Timestamp.FromDateTimeOffset(now - age);
        }

        return DateTimeOffset.TryParse(text, CultureInfo.InvariantCulture, DateTimeStyles.AssumeLocal, out var time)
            ? Timestamp.FromDateTimeOffset(time)
            : throw new InvalidValueException(field, text, "must be a time such as 2030-01-01T12:00:00Z or a duration such as 10m");
    }

    [GeneratedRegex(@"^(?:0|[0-9]{2,12})(?:\.[0-9]{1,9})?\z")]
    private static partial Regex SinceEpoch();
}
