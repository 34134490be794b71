using System.Globalization;

namespace SwarmOrleans.Compose.Grammars;

/// <summary>Percentages. The sign is required except on 0, because 0.1 could mean a ratio and 2 a number of tasks.</summary>
internal static class Percentages
{
    public static double Parse(string field, string text) => text == "0" ? 0
        : text.EndsWith('%') && double.TryParse(text[..^1], NumberStyles.AllowDecimalPoint, CultureInfo.InvariantCulture, out var value) && value is >= 0 and <= 100 ? value
        : throw new InvalidValueException(field, text, "is not a percentage from 0% to 100%, such as 10%");

    public static uint Whole(string field, string text) =>
        Parse(field, text) is var value && double.IsInteger(value) ? (uint)value : throw new InvalidValueException(field, text, "is not a whole percentage");
}
