using System.Globalization;
using Google.Protobuf.WellKnownTypes;

namespace SwarmOrleans.EngineApi.Http;

/// <summary>Unix timestamps in queries, with up to nine decimals.</summary>
internal static class UnixTimes
{
    private const int Decimals = 9;

    /// <summary>Parses a timestamp; null if empty.</summary>
    /// <exception cref="ApiException">It is no number of seconds.</exception>
    public static Timestamp? Parse(string name, string text)
    {
        if (text is "" or "0")
        {
            return null;
        }

        var parts = text.Split('.', 2);
        var fraction = parts.Length > 1 ? parts[1].PadRight(Decimals, '0') : "0";
        return long.TryParse(parts[0], NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out var seconds)
            && int.TryParse(fraction, NumberStyles.None, CultureInfo.InvariantCulture, out var nanos)
            && fraction.Length <= Decimals
                ? new Timestamp { Seconds = seconds, Nanos = nanos }
                : throw ApiException.BadRequest($"{name}: \"{text}\" is not a Unix timestamp");
    }
}
