using System.Text.Json;
using System.Text.RegularExpressions;
using SwarmOrleans.Compose.Grammars;

namespace SwarmOrleans.Compose.Variables;

/// <summary>A file that SOPS has encrypted. It is recognized by its metadata, whatever its name.</summary>
/// <param name="Path">For messages.</param>
/// <param name="Format">As in <c>sops --input-type</c>.</param>
/// <param name="Text">With the line endings that SOPS has written, which Git may have changed.</param>
public sealed partial record SopsFile(string Path, string Format, string Text)
{
    /// <summary>Asks for the decryption of a secret, a config or an <c>env_file</c>.</summary>
    internal const string DecryptKey = "x-swarmorleans-decrypt";

    /// <returns>Null for any other file.</returns>
    internal static SopsFile? Recognize(string path, byte[] content)
    {
        try
        {
            var text = TextFiles.Decode("file", path, content);
            if (!text.Contains("ENC[AES256_GCM,", StringComparison.Ordinal))
            {
                return null;
            }

            text = text.Replace("\r\n", "\n", StringComparison.Ordinal).Replace('\r', '\n');
            return FormatOf(path, text) is { } format ? new SopsFile(path, format, text) : null;
        }
        catch (Exception e) when (e is InvalidValueException or JsonException)
        {
            return null;
        }
    }

    private static string? FormatOf(string path, string text)
    {
        if (text.AsSpan().TrimStart() is ['{', ..])
        {
            return JsonFormatOf(path, text);
        }

        if (DotEnvMetadata().IsMatch(text))
        {
            return "dotenv";
        }

        if (YamlMetadata().IsMatch(text))
        {
            return "yaml";
        }

        return IniMetadata().IsMatch(text) ? "ini" : null;
    }

    // SOPS puts a file with an unknown extension under the one key "data".
    private static string? JsonFormatOf(string path, string text)
    {
        using var document = JsonDocument.Parse(text);
        var root = document.RootElement;
        if (!root.TryGetProperty("sops", out _))
        {
            return null;
        }

        var isWrapped = root.GetPropertyCount() == 2
            && root.TryGetProperty("data", out var data)
            && data.ValueKind == JsonValueKind.String;
        return isWrapped && !path.EndsWith(".json", StringComparison.Ordinal) ? "binary" : "json";
    }

    [GeneratedRegex(@"^[ \t]*sops_(mac|version|lastmodified|\w+__list_\w+)[ \t]*=", RegexOptions.Multiline)]
    private static partial Regex DotEnvMetadata();

    [GeneratedRegex("^sops:", RegexOptions.Multiline)]
    private static partial Regex YamlMetadata();

    [GeneratedRegex(@"^\[sops\]", RegexOptions.Multiline)]
    private static partial Regex IniMetadata();
}
