using System.Text.Json;
using Google.Protobuf.WellKnownTypes;

namespace SwarmOrleans.EngineApi.Json;

/// <summary>Reads and writes scalar JSON values.</summary>
internal static class JsonValues
{
    private const long NanosecondsPerSecond = 1_000_000_000;

    public static string Text(JsonElement json) =>
        json.ValueKind == JsonValueKind.String ? json.GetString()! : throw new JsonMappingException("must be a string");

    public static bool Flag(JsonElement json) => json.ValueKind switch
    {
        JsonValueKind.True => true,
        JsonValueKind.False => false,
        _ => throw new JsonMappingException("must be true or false"),
    };

    public static long Number(JsonElement json) =>
        json.ValueKind == JsonValueKind.Number && json.TryGetInt64(out var number) ? number : throw new JsonMappingException("must be an integer");

    public static ulong Unsigned(JsonElement json) =>
        json.ValueKind == JsonValueKind.Number && json.TryGetUInt64(out var number)
            ? number
            : throw new JsonMappingException("must be a non-negative integer");

    public static int Int(JsonElement json) => Number(json) is >= int.MinValue and <= int.MaxValue and var number
        ? (int)number
        : throw new JsonMappingException("must be a 32-bit integer");

    public static uint UInt(JsonElement json) => Unsigned(json) is <= uint.MaxValue and var number
        ? (uint)number
        : throw new JsonMappingException("must be an unsigned 32-bit integer");

    public static float Ratio(JsonElement json) =>
        json.ValueKind == JsonValueKind.Number && json.TryGetSingle(out var number) ? number : throw new JsonMappingException("must be a number");

    public static byte[] Bytes(JsonElement json) =>
        json.ValueKind == JsonValueKind.String && json.TryGetBytesFromBase64(out var bytes) ? bytes : throw new JsonMappingException("must be a base64 string");

    /// <summary>The elements of an array, each with its place for messages.</summary>
    public static IEnumerable<TItem> Items<TItem>(JsonElement json, Func<JsonElement, TItem> read)
    {
        if (json.ValueKind != JsonValueKind.Array)
        {
            throw new JsonMappingException("must be an array");
        }

        var index = 0;
        foreach (var item in json.EnumerateArray())
        {
            TItem value;
            try
            {
                value = read(item);
            }
            catch (JsonMappingException e)
            {
                throw e.Inside($"[{index}]");
            }

            yield return value;
            index++;
        }
    }

    /// <summary>Nanoseconds, as the API counts all durations.</summary>
    public static Duration Duration(JsonElement json)
    {
        var nanoseconds = Number(json);
        return new Duration { Seconds = nanoseconds / NanosecondsPerSecond, Nanos = (int)(nanoseconds % NanosecondsPerSecond) };
    }

    public static long Nanoseconds(Duration duration) => (duration.Seconds * NanosecondsPerSecond) + duration.Nanos;

    public static long Nanoseconds(Timestamp time) => (time.Seconds * NanosecondsPerSecond) + time.Nanos;

    /// <summary>Writes a time in RFC 3339 with as many decimals as it has; a missing one is the year 1.</summary>
    public static void WriteTime(Utf8JsonWriter json, JsonEncodedText name, Timestamp? time)
    {
        Span<char> text = stackalloc char[30];
        json.WriteString(name, text[..TimeText.Format(time, text, allDecimals: false)]);
    }
}
