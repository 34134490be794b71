using System.Globalization;
using System.Text.RegularExpressions;
using Google.Protobuf.WellKnownTypes;

namespace SwarmOrleans.Compose.Grammars;

/// <summary>Durations as Go writes them: <c>10s</c>, <c>1h30m</c>, <c>250ms</c>, to the nanosecond.</summary>
internal static partial class Durations
{
    private const decimal NanosecondsPerSecond = 1_000_000_000;

    public static Duration Parse(string field, string text)
    {
        if (text == "0")
        {
            return new Duration();
        }

        if (!Whole().IsMatch(text))
        {
            throw new InvalidValueException(field, text, "is not a duration such as 10s, 1m30s or 500ms");
        }

        var nanoseconds = 0m;
        foreach (Match part in Part().Matches(text))
        {
            // More digits than this are centuries.
            nanoseconds += part.Length > 25
                ? long.MaxValue
                : decimal.Parse(part.Groups[1].Value, NumberStyles.AllowDecimalPoint, CultureInfo.InvariantCulture) * UnitOf(part.Groups[2].Value);
        }

        if (nanoseconds >= long.MaxValue)
        {
            throw new InvalidValueException(field, text, "is longer than 292 years");
        }

        var all = (long)(text.StartsWith('-') ? -nanoseconds : nanoseconds);
        return new Duration { Seconds = (long)(all / NanosecondsPerSecond), Nanos = (int)(all % (long)NanosecondsPerSecond) };
    }

    /// <summary>Also with days in front, as in <c>7d</c> or <c>1d12h</c>.</summary>
    public static Duration ParseWithDays(string field, string text)
    {
        if (Days().Match(text) is not { Success: true } days || !Whole().IsMatch($"0s{text[days.Length..]}"))
        {
            return Parse(field, text);
        }

        var hours = 24 * int.Parse(days.Groups[1].Value, CultureInfo.InvariantCulture);
        return Parse(field, FormattableString.Invariant($"{hours}h{text[days.Length..]}"));
    }

    private static decimal UnitOf(string unit) => unit switch
    {
        "h" => 3600 * NanosecondsPerSecond,
        "m" => 60 * NanosecondsPerSecond,
        "s" => NanosecondsPerSecond,
        "ms" => 1_000_000,
        "ns" => 1,
        _ => 1000,
    };

    [GeneratedRegex(@"^[-+]?(?:(?:[0-9]+\.?[0-9]*|\.[0-9]+)(?:h|ms|us|µs|μs|ns|m|s))+\z")]
    private static partial Regex Whole();

    [GeneratedRegex(@"([0-9]+\.?[0-9]*|\.[0-9]+)(h|ms|us|µs|μs|ns|m|s)")]
    private static partial Regex Part();

    [GeneratedRegex("^([0-9]{1,4})d")]
    private static partial Regex Days();
}
