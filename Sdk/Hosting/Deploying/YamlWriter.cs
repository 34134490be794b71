using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;

namespace SwarmOrleans.Hosting.Deploying;

/// <summary>Writes a tree as block YAML. A string that could be read as anything else is quoted as in JSON.</summary>
internal static partial class YamlWriter
{
    public static string Write(string key, JsonNode? value, string indent = "") => $"{indent}{Text(key)}:" + value switch
    {
        JsonObject { Count: > 0 } map => "\n" + string.Concat(map.Select(entry => Write(entry.Key, entry.Value, indent + "  "))),
        JsonArray { Count: > 0 } list => "\n" + string.Concat(list.Select(item => $"{indent}  - {Inline(item)}\n")),
        _ => $" {Inline(value)}\n",
    };

    private static string Inline(JsonNode? value) => value switch
    {
        JsonObject map => $"{{{string.Join(", ", map.Select(entry => $"{Text(entry.Key)}: {Inline(entry.Value)}"))}}}",
        JsonArray list => $"[{string.Join(", ", list.Select(Inline))}]",
        _ when value?.GetValueKind() == JsonValueKind.String => Text(value.ToString()),
        _ => value?.ToJsonString() ?? "null",
    };

    private static string Text(string text) => Plain().IsMatch(text) ? text : $"\"{Surrogates().Replace(Json(text), pair => Regex.Unescape(pair.Value))}\"";

    private static string Json(string text) => JsonEncodedText.Encode(text, JavaScriptEncoder.UnsafeRelaxedJsonEscaping).Value;

    [GeneratedRegex(@"^(?!(?i:y|n|yes|no|on|off|true|false|null)\z)[A-Za-z/][A-Za-z0-9_./-]*\z")]
    private static partial Regex Plain();

    // YAML has no escapes for surrogate pairs.
    [GeneratedRegex(@"(?<=(?<!\\)(?:\\\\)*)\\uD[89AB][0-9A-F]{2}\\uD[C-F][0-9A-F]{2}")]
    private static partial Regex Surrogates();
}
