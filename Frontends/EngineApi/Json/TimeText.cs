using System.Globalization;
using Google.Protobuf.WellKnownTypes;

namespace SwarmOrleans.EngineApi.Json;

/// <summary>Times as text: RFC 3339 in UTC, to the nanosecond.</summary>
internal static class TimeText
{
    // Like 2026-01-31T12:00:00.
    private const string ToTheSecond = "s";

    /// <summary>Formats a time into a buffer of at least 30 characters.</summary>
    /// <param name="time">A missing timestamp is Go's zero time.</param>
    /// <param name="text">Receives the text.</param>
    /// <param name="allDecimals">Nine decimals always; else zeros at their end are left out.</param>
    /// <returns>How many characters were written.</returns>
    public static int Format(Timestamp? time, Span<char> text, bool allDecimals)
    {
        var second = time is null ? DateTime.MinValue : DateTime.UnixEpoch.AddSeconds(time.Seconds);
        second.TryFormat(text, out var length, ToTheSecond, CultureInfo.InvariantCulture);
        var nanos = time?.Nanos ?? 0;
        if (nanos != 0 || allDecimals)
        {
            text[length++] = '.';
            nanos.TryFormat(text[length..], out var digits, "D9", CultureInfo.InvariantCulture);
            length += digits;
            while (!allDecimals && text[length - 1] == '0')
            {
                length--;
            }
        }

        text[length++] = 'Z';
        return length;
    }
}
