using System.Globalization;
using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Json.Nodes;
using SwarmOrleans.Contracts.Templates;

namespace SwarmOrleans.Cli.Output;

/// <summary>The docker CLI's extra functions for <c>--format</c> templates.</summary>
internal static class ListFunctions
{
    private static readonly JsonSerializerOptions Plain = new() { Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping };

    public static TemplateFunctions OfItems { get; } = TemplateFunctions.Common
        .With("json", 1, a => a[0] is TemplateRecord ? Escaped(Json(a[0])!.ToJsonString(Plain)) : Json(a[0])?.ToJsonString(Plain) ?? "null")
        .With("split", 2, a => (object?[])[.. TemplateFunctions.TextOf(a[0]).Split(TemplateFunctions.TextOf(a[1]))])
        .With("join", 2, a => string.Join(TemplateFunctions.TextOf(a[1]), (a[0] as IReadOnlyList<object?> ?? throw new TemplateException("join: expected a list")).Select(TemplateFunctions.TextOf)))
        .With("title", CultureInfo.InvariantCulture.TextInfo.ToTitleCase)
        .With("lower", text => text.ToLowerInvariant())
        .With("upper", text => text.ToUpperInvariant())
        .With("pad", 3, Pad)
        .With("truncate", 2, a => TemplateFunctions.TextOf(a[0]) is var text && Length(a[1]) is var maximum && text.Length > maximum ? text[..maximum] : text);

    /// <summary>For the header of a table: its words stay as they are.</summary>
    public static TemplateFunctions OfHeaders { get; } = new[] { ("json", 1), ("split", 2), ("join", 2), ("title", 1), ("lower", 1), ("upper", 1), ("truncate", 2) }
        .Aggregate(TemplateFunctions.Common.With("pad", 3, Pad), (all, f) => all.With(f.Item1, f.Item2, a => a[0]));

    // As the stock client writes a whole item, though not one of its fields.
    private static string Escaped(string json) =>
        json.Replace("<", "\\u003c", StringComparison.Ordinal).Replace(">", "\\u003e", StringComparison.Ordinal).Replace("&", "\\u0026", StringComparison.Ordinal);

    private static string Pad(object?[] arguments) => TemplateFunctions.TextOf(arguments[0]) is { Length: > 0 } text
        ? $"{new string(' ', Length(arguments[1]))}{text}{new string(' ', Length(arguments[2]))}"
        : "";

    private static int Length(object? value) => value is long and >= 0 and <= TextTemplate.MaxOutput and var length ? (int)length : throw new TemplateException("a length must be an integer");

    private static JsonNode? Json(object? value) => value switch
    {
        null => null,
        TemplateRecord record => new JsonObject(record.Fields.OrderBy(f => f.Key, StringComparer.Ordinal).Select(f => KeyValuePair.Create(f.Key, Json(f.Value)))),
        IReadOnlyDictionary<string, object?> map => new JsonObject(map.Select(f => KeyValuePair.Create(f.Key, Json(f.Value)))),
        IReadOnlyList<object?> list => new JsonArray([.. list.Select(Json)]),
        bool truth => JsonValue.Create(truth),
        long number => JsonValue.Create(number),
        _ => JsonValue.Create((string)value),
    };
}
