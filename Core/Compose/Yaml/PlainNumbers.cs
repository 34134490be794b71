using System.Globalization;
using System.Numerics;
using System.Text.RegularExpressions;

namespace SwarmOrleans.Compose.Yaml;

/// <summary>
/// Numbers without quotes where text is meant. YAML reads <c>1.10</c> as a number, and the stock client writes that number down again: <c>1.1</c>.
/// </summary>
internal static partial class PlainNumbers
{
    /// <summary>The number as the stock client writes it; null for what is no number.</summary>
    public static string? Format(string text)
    {
        var plain = text.Replace("_", "", StringComparison.Ordinal);
        return Whole().Match(plain) is { Success: true } whole && TryWhole(whole.Groups[2].Value, out var number) ? $"{(whole.Groups[1].Value == "-" ? -number : number)}"
            : Real().IsMatch(plain) && double.TryParse(plain, NumberStyles.Float, CultureInfo.InvariantCulture, out var value) && double.IsFinite(value) ? Format(value)
            : null;
    }

    /// <summary>The value of a whole number: octal after 0 or 0o, hexadecimal after 0x; null for what is none.</summary>
    public static ulong? Value(string text) => Format(text) is { } spelt && ulong.TryParse(spelt, NumberStyles.None, CultureInfo.InvariantCulture, out var value) ? value : null;

    private static bool TryWhole(string digits, out BigInteger number)
    {
        var (radix, start) = digits.ToLowerInvariant() switch
        {
            ['0', 'x', ..] => (16, 2),
            ['0', 'o', ..] => (8, 2),
            ['0', 'b', ..] => (2, 2),
            ['0', _, ..] => (8, 1),
            _ => (10, 0),
        };
        number = 0;
        foreach (var c in digits.AsSpan(start))
        {
            var digit = char.IsAsciiHexDigit(c) ? Convert.ToInt32(c.ToString(), 16) : radix;
            if (digit >= radix)
            {
                return false;
            }

            number = (number * radix) + digit;
        }

        // Larger ones are numbers with a point.
        return digits.Length > start && number <= ulong.MaxValue;
    }

    // The shortest digits that mean the number, with an exponent of at least two digits from a million on and below a ten-thousandth.
    private static string Format(double value)
    {
        var parts = Math.Abs(value).ToString("R", CultureInfo.InvariantCulture).Split('E');
        var point = parts[0].Split('.')[0].Length;
        var all = parts[0].Replace(".", "", StringComparison.Ordinal);
        var digits = all.Trim('0') is { Length: > 0 } some ? some : "0";
        var exponent = value == 0 ? 0 : point - 1 - (all.Length - all.TrimStart('0').Length) + (parts.Length == 2 ? int.Parse(parts[1], CultureInfo.InvariantCulture) : 0);
        var number = exponent is < -4 or >= 6 ? $"{digits[0]}{(digits.Length > 1 ? $".{digits[1..]}" : "")}e{(exponent < 0 ? '-' : '+')}{Math.Abs(exponent):00}"
            : exponent < 0 ? $"0.{new string('0', -exponent - 1)}{digits}"
            : digits.Length <= exponent + 1 ? digits.PadRight(exponent + 1, '0')
            : $"{digits[..(exponent + 1)]}.{digits[(exponent + 1)..]}";
        return value < 0 ? $"-{number}" : number;
    }

    [GeneratedRegex("^([-+]?)([0-9][0-9a-zA-Z]*)\\z")]
    private static partial Regex Whole();

    [GeneratedRegex("^[-+]?(?:\\.[0-9]+|[0-9]+(?:\\.[0-9]*)?)(?:[eE][-+]?[0-9]+)?\\z")]
    private static partial Regex Real();
}
