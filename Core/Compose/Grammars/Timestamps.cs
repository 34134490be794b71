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

        if (TimeOfDay().IsMatch(text))
        {
            return Timestamp.FromDateTimeOffset(LastOccurrence(field, text, now, TimeZoneInfo.Local));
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

    /// <summary>The end of a range. At 03:30, "from 03:00 until 04:00" ends today, not yesterday.</summary>
    public static Timestamp ParseEnd(string field, string text, DateTimeOffset now, Timestamp? start)
    {
        var end = Parse(field, text, now);
        return TimeOfDay().IsMatch(text) && end.CompareTo(start) < 0 ? Parse(field, text, now.AddDays(1)) : end;
    }

    /// <summary>When the clock last showed <c>03:00</c>, <c>03:00Z</c> or <c>03:00+09:00</c>.</summary>
    public static DateTimeOffset LastOccurrence(string field, string text, DateTimeOffset now, TimeZoneInfo local)
    {
        var offset = TimeOfDay().Match(text).Groups[1].Value;
        if (!TimeOnly.TryParse(text[..^offset.Length], CultureInfo.InvariantCulture, out var time))
        {
            throw new InvalidValueException(field, text, "must be a time of day from 00:00 to 23:59:59");
        }

        var zone = ZoneOf(field, text, offset, local);
        var today = TimeZoneInfo.ConvertTime(now, zone).Date + time.ToTimeSpan();
        return InZone(today) <= now ? InZone(today) : InZone(today.AddDays(-1));

        DateTimeOffset InZone(DateTime clock) => new(clock, zone.GetUtcOffset(clock));
    }

    private static TimeZoneInfo ZoneOf(string field, string text, string offset, TimeZoneInfo local)
    {
        if (offset.Length > 0)
        {
            return DateTimeOffset.TryParse($"2000-01-01T00:00{offset}", CultureInfo.InvariantCulture, out var sample)
                ? TimeZoneInfo.CreateCustomTimeZone(offset, sample.Offset, null, null)
                : throw new InvalidValueException(field, text, "must have an offset from -14:00 to +14:00");
        }

        // .NET takes a POSIX rule such as EST5 for UTC.
        var rule = Environment.GetEnvironmentVariable("TZ") ?? "";
        if (local.HasSameRules(TimeZoneInfo.Utc) && rule.AsSpan().ContainsAnyInRange('1', '9'))
        {
            throw new InvalidValueException(field, text, $"needs an offset such as +09:00: TZ={rule} names no zone");
        }

        return local;
    }

    [GeneratedRegex(@"^[0-9]{1,2}(?::[0-9]{2}){1,2}(Z|[+-][0-9]{2}:[0-9]{2})?\z")]
    private static partial Regex TimeOfDay();

    [GeneratedRegex(@"^(?:0|[0-9]{2,12})(?:\.[0-9]{1,9})?\z")]
    private static partial Regex SinceEpoch();
}
