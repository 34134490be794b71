using System.Text.Json;
using System.Text.Json.Serialization;

namespace SwarmOrleans.EngineApi;

/// <summary>The few values that are not written by a mapping.</summary>
[JsonSerializable(typeof(string[][]))]
[JsonSerializable(typeof(Dictionary<string, Dictionary<string, bool>>), TypeInfoPropertyName = "Filters")]
internal sealed partial class PlainJson : JsonSerializerContext
{
    /// <summary>Docker writes null for none.</summary>
    public static void WriteWarnings(Utf8JsonWriter json, IReadOnlyCollection<string> warnings)
    {
        if (warnings.Count == 0)
        {
            json.WriteNullValue();
            return;
        }

        JsonSerializer.Serialize(json, [.. warnings], Default.StringArray);
    }
}
