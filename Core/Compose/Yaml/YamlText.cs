using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Json.Nodes;
using YamlDotNet.Core;
using YamlDotNet.RepresentationModel;

namespace SwarmOrleans.Compose.Yaml;

/// <summary>Prints a tree of values.</summary>
internal static class YamlText
{
    private static readonly JsonSerializerOptions Indented = new() { WriteIndented = true, MaxDepth = 128, Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping };

    public static string Write(StackValue value)
    {
        using var text = new StringWriter { NewLine = "\n" };
        new YamlStream(new YamlDocument(Node(value))).Save(text, assignAnchors: false);

        // Drops the YAML document end marker.
        return text.ToString().Replace("\n...\n", "\n", StringComparison.Ordinal);
    }

    public static string WriteJson(StackValue value) => $"{Json(value)!.ToJsonString(Indented)}\n";

    private static YamlNode Node(StackValue value) => value switch
    {
        StackMap map => new YamlMappingNode(map.Entries.SelectMany(e => (YamlNode[])[new YamlScalarNode(e.Key), Node(e.Value)])),
        StackList list => new YamlSequenceNode(list.Items.Select(Node)),
        _ => new YamlScalarNode(value.AsText() ?? "null") { Style = value is StackScalar { IsQuoted: true } ? ScalarStyle.DoubleQuoted : ScalarStyle.Any },
    };

    private static JsonNode? Json(StackValue value) => value switch
    {
        StackMap map => new JsonObject(map.Entries.Select(e => KeyValuePair.Create(e.Key, Json(e.Value)))),
        StackList list => new JsonArray([.. list.Items.Select(Json)]),
        StackScalar { IsQuoted: false, Text: var text } when text is "true" or "false" || PlainNumbers.Format(text) == text => JsonNode.Parse(text),
        _ => value.AsText(),
    };
}
