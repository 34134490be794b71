using System.Text.Encodings.Web;
using System.Text.Json;

namespace SwarmOrleans.EngineApi.Events;

/// <summary>An event of a swarm object.</summary>
/// <param name="Type">Its kind: <c>service</c>, <c>node</c>, <c>network</c>, <c>secret</c> or <c>config</c>.</param>
/// <param name="Action"><c>create</c>, <c>update</c> or <c>remove</c>.</param>
/// <param name="Id">Its id.</param>
/// <param name="Attributes">Its name, and for an update what has changed.</param>
/// <param name="Nanoseconds">When, since 1970.</param>
internal sealed record SwarmEvent(string Type, string Action, string Id, IReadOnlyDictionary<string, string> Attributes, long Nanoseconds)
{
    private const long NanosecondsPerSecond = 1_000_000_000;

    private static readonly JsonWriterOptions Plain = new() { Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping };

    private byte[]? _line;

    /// <summary>The event as one line of JSON, written once for all readers.</summary>
    public ReadOnlyMemory<byte> Line => _line ??= Write();

    private byte[] Write()
    {
        using var line = new MemoryStream();
        using (var json = new Utf8JsonWriter(line, Plain))
        {
            json.WriteStartObject();
            json.WriteString("Type", Type);
            json.WriteString("Action", Action);
            json.WriteStartObject("Actor");
            json.WriteString("ID", Id);
            json.WriteStartObject("Attributes");
            foreach (var (key, value) in Attributes.OrderBy(a => a.Key, StringComparer.Ordinal))
            {
                json.WriteString(key, value);
            }

            json.WriteEndObject();
            json.WriteEndObject();
            json.WriteString("scope", "swarm");
            json.WriteNumber("time", Nanoseconds / NanosecondsPerSecond);
            json.WriteNumber("timeNano", Nanoseconds);
            json.WriteEndObject();
        }

        line.WriteByte((byte)'\n');
        return line.ToArray();
    }
}
