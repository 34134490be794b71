namespace SwarmOrleans.Compose.Grammars;

/// <summary>Parses environment variables, <c>NAME=VALUE</c>. A bare name is read from the current environment.</summary>
/// <param name="valueOf">The variables of this process; null for one that is not set.</param>
internal sealed class Variables(Func<string, string?> valueOf)
{
    /// <summary>One variable as a flag gives it.</summary>
    public string Parse(string field, string text)
    {
        var (name, _) = KeyValues.Split(text);
        return name.Length == 0 ? throw new InvalidValueException(field, text, "is not of the form NAME[=VALUE]")
            : name.Length < text.Length ? text
            : valueOf(name) is { } value ? $"{name}={value}"
            : text;
    }

    /// <summary>
    /// Parses an environment file: one variable per line, ignoring blank lines and # comments. Values are literal, including quotes. A bare name
    /// that is not set locally is omitted.
    /// </summary>
    public IEnumerable<string> ParseFile(string field, string file, string text)
    {
        var number = 0;
        foreach (var line in text.Split(["\r\n", "\n", "\r"], StringSplitOptions.None))
        {
            number++;
            var variable = line.TrimStart();
            if (variable.Length == 0 || variable[0] == '#')
            {
                continue;
            }

            var (name, _) = KeyValues.Split(variable);
            if (name.Length == 0 || name.Any(char.IsWhiteSpace))
            {
                throw new InvalidValueException(field, variable, $"in line {number} of {file} is not of the form NAME[=VALUE], with a name that has no spaces");
            }

            if (name.Length < variable.Length || valueOf(name) is not null)
            {
                yield return Parse(field, variable);
            }
        }
    }

    /// <summary>The variables by name, where a later one takes the place of an earlier one.</summary>
    public static IEnumerable<string> Merge(IEnumerable<string> variables)
    {
        var merged = new OrderedDictionary<string, string>(StringComparer.Ordinal);
        foreach (var variable in variables)
        {
            merged[KeyValues.Split(variable).Key] = variable;
        }

        return merged.Values;
    }
}
