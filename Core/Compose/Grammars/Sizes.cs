using System.Globalization;

namespace SwarmOrleans.Compose.Grammars;

/// <summary>Parses sizes such as <c>512m</c>, <c>2g</c> and <c>1.5GiB</c>. Units are powers of 1024.</summary>
internal static class Sizes
{
    private const string Units = "bkmgtp";

    public static long Parse(string field, string text)
    {
        var digits = text.TakeWhile(c => char.IsAsciiDigit(c) || c == '.').Count();
        if (!decimal.TryParse(text[..digits], NumberStyles.AllowDecimalPoint, CultureInfo.InvariantCulture, out var value) || ExponentOf(text[digits..].Trim()) is not { } exponent)
        {
            throw new InvalidValueException(field, text, "is not a size such as 512m or 2g");
        }

        return value <= long.MaxValue >> (10 * exponent)
            ? (long)(value * (1L << (10 * exponent)))
            : throw new InvalidValueException(field, text, "is too large");
    }

    // k, kb and kib are the same.
    private static int? ExponentOf(string unit)
    {
        var lower = unit.ToLowerInvariant();
        return lower.Length == 0 ? 0
            : Units.IndexOf(lower[0], StringComparison.Ordinal) is >= 0 and var exponent && (lower.Length == 1 || (exponent > 0 && lower[1..] is "b" or "ib")) ? exponent
            : null;
    }
}
