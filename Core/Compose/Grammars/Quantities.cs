using System.Globalization;

namespace SwarmOrleans.Compose.Grammars;

/// <summary>Numbers.</summary>
internal static class Quantities
{
    public static ulong Whole(string field, string text) => ulong.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var value)
        ? value
        : throw new InvalidValueException(field, text, "is not a non-negative integer");

    public static long Signed(string field, string text) => long.TryParse(text, NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out var value)
        ? value
        : throw new InvalidValueException(field, text, "is not an integer");

    public static float Ratio(string field, string text) => float.TryParse(text, NumberStyles.Float, CultureInfo.InvariantCulture, out var value)
        ? value
        : throw new InvalidValueException(field, text, "is not a number");

    public static long NanoCpus(string field, string text) => decimal.TryParse(text, NumberStyles.Float, CultureInfo.InvariantCulture, out var value)
        && Math.Abs(value) < 1_000_000_000 && value * 1_000_000_000 is var nano && nano == decimal.Truncate(nano)
        ? (long)nano
        : throw new InvalidValueException(field, text, "is not a number of CPUs with at most 9 decimals");
}
