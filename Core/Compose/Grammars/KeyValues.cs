namespace SwarmOrleans.Compose.Grammars;

/// <summary>Texts of the form key=value.</summary>
internal static class KeyValues
{
    public static IEnumerable<(string Key, string Value)> Parse(string field, IEnumerable<string> texts)
    {
        foreach (var text in texts)
        {
            yield return text.IndexOf('=', StringComparison.Ordinal) > 0
                ? Split(text)
                : throw new InvalidValueException(field, text, "is not of the form key=value");
        }
    }

    /// <summary>Parses label syntax: a bare key has an empty value.</summary>
    public static IEnumerable<(string Key, string Value)> ParseLabels(string field, IEnumerable<string> texts)
    {
        foreach (var text in texts)
        {
            yield return Split(text) is { Key.Length: > 0 } label ? label : throw new InvalidValueException(field, text, "is not of the form key[=value]");
        }
    }

    /// <summary>The text before the first equals sign, and what comes after it; without one, the whole text and nothing.</summary>
    public static (string Key, string Value) Split(string text)
    {
        var equals = text.IndexOf('=', StringComparison.Ordinal);
        return equals < 0 ? (text, "") : (text[..equals], text[(equals + 1)..]);
    }
}
