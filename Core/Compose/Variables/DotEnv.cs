using SwarmOrleans.Compose.Yaml;

namespace SwarmOrleans.Compose.Variables;

/// <summary>A <c>.env</c> file: variables for the stack file itself. Quotes around a value are taken off, and a comment after a space is left out.</summary>
internal static class DotEnv
{
    private const string Export = "export ";

    /// <exception cref="StackFileException">A line has no name.</exception>
    public static IReadOnlyDictionary<string, string> Parse(string file, string text)
    {
        var variables = new Dictionary<string, string>(StringComparer.Ordinal);
        var number = 0;
        foreach (var raw in text.Split('\n'))
        {
            number++;
            var line = raw.Trim();
            line = line.StartsWith(Export, StringComparison.Ordinal) ? line[Export.Length..].TrimStart() : line;
            if (line.Length == 0 || line[0] == '#')
            {
                continue;
            }

            var equals = line.IndexOf('=', StringComparison.Ordinal);
            var name = (equals < 0 ? line : line[..equals]).TrimEnd();
            if (name.Length == 0 || name.Any(char.IsWhiteSpace))
            {
                throw new StackFileException(new SourceLocation(file, number, 1), $"\"{line}\" is not of the form NAME=VALUE");
            }

            if (equals >= 0)
            {
                variables[name] = ValueOf(new SourceLocation(file, number, equals + 2), line[(equals + 1)..].Trim());
            }
        }

        return variables;
    }

    private static string ValueOf(SourceLocation location, string text)
    {
        if (text.Length > 0 && text[0] is '"' or '\'')
        {
            var end = text.IndexOf(text[0], 1);
            var value = end > 0 ? text[1..end] : throw new StackFileException(location, "unterminated quote");
            return text[0] == '"' ? value.Replace("\\n", "\n", StringComparison.Ordinal) : value;
        }

        var comment = text.IndexOf(" #", StringComparison.Ordinal);
        return comment < 0 ? text : text[..comment].TrimEnd();
    }
}
