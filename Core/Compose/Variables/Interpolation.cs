using System.Text;

namespace SwarmOrleans.Compose.Variables;

/// <summary>
/// Puts the values of variables into a text: <c>$A</c>, <c>${A}</c>, <c>${A:-if unset or empty}</c>, <c>${A-if unset}</c>, <c>${A:+if set}</c>, <c>${A+if set}</c>,
/// <c>${A:?why it is needed}</c>, <c>${A?why}</c>; the text after the sign may hold variables in braces itself. <c>$$</c> is a dollar sign.
/// </summary>
/// <param name="valueOf">Null for a variable that is not set.</param>
internal sealed class Interpolation(Func<string, string?> valueOf)
{
    private const int MaxDepth = 20;

    /// <summary>The variables that were asked for.</summary>
    public HashSet<string> Used { get; } = new(StringComparer.Ordinal);

    /// <summary>Those that are not set and have no text in their place.</summary>
    public HashSet<string> Missing { get; } = new(StringComparer.Ordinal);

    /// <summary>The text with the values in it.</summary>
    /// <param name="text">As written.</param>
    /// <param name="note">Receives warnings about surprising interpolation.</param>
    /// <exception cref="FormatException">The text is not of one of the forms, or a variable is needed and missing.</exception>
    public string Apply(string text, Action<string>? note = null) => text.Contains('$', StringComparison.Ordinal) ? Apply(text, note, new StringBuilder()) : text;

    // The text after a sign stands as it is, other dollar signs too, but for variables in braces.
    private string Nested(string text, int depth)
    {
        if (depth > MaxDepth)
        {
            throw new FormatException($"variables are nested more than {MaxDepth} deep");
        }

        var result = new StringBuilder();
        var at = 0;
        for (var start = text.IndexOf("${", StringComparison.Ordinal); start >= 0; start = text.IndexOf("${", at, StringComparison.Ordinal))
        {
            var end = EndOf(text, start + 2);
            result.Append(text, at, start - at).Append(Braced(text[(start + 2)..end], depth));
            at = end + 1;
        }

        return result.Append(text, at, text.Length - at).ToString();
    }

    private string Apply(string text, Action<string>? note, StringBuilder result)
    {
        var (isValid, hasLostSigns) = (true, false);
        for (var at = 0; at < text.Length;)
        {
            if (text[at] != '$')
            {
                result.Append(text[at++]);
            }
            else if (at + 1 < text.Length && text[at + 1] == '$')
            {
                result.Append('$');
                at += 2;
            }
            else if (at + 1 < text.Length && text[at + 1] == '{')
            {
                var end = EndOf(text, at + 2);
                result.Append(Braced(text[(at + 2)..end], 0));
                (at, isValid) = (end + 1, true);
            }
            else if (Unbraced(text, at + 1) is { Length: > 0 } inner)
            {
                result.Append(Braced(inner, 0));
                (at, isValid) = (at + 1 + inner.Length, true);
                if (inner.AsSpan().IndexOfAny('-', '?') is > 0 and var sign)
                {
                    note?.Invoke($"${inner} is read as ${{{inner}}}; write ${{{inner[..sign].TrimEnd(':')}}}{inner[sign..]} to keep the rest");
                }
            }
            else
            {
                // As the stock client does, which looks at the last dollar sign only: a password hash loses its signs.
                (at, isValid, hasLostSigns) = (at + 1, false, true);
            }
        }

        if (!isValid)
        {
            throw Invalid(text);
        }

        if (hasLostSigns)
        {
            note?.Invoke($"\"{text}\" loses its dollar signs, and what looks like a variable after them; write $$ for each dollar sign");
        }

        return result.ToString();
    }

    // Without braces the stock client takes the same forms as with them, up to the end of the text or a closing brace.
    private static string Unbraced(string text, int start)
    {
        var name = NameAt(text, start);
        var after = start + name.Length;
        var sign = after < text.Length && text[after] == ':' ? after + 1 : after;
        if (name.Length == 0 || sign >= text.Length || text[sign] is not ('-' or '?'))
        {
            return name;
        }

        var end = text.IndexOf('}', sign);
        return end < 0 ? text[start..] : text[start..end];
    }

    private string Braced(string inner, int depth)
    {
        var name = NameAt(inner, 0);
        var rest = inner[name.Length..];
        if (name.Length == 0)
        {
            throw Invalid($"${{{inner}}}");
        }

        if (rest.Length == 0)
        {
            return ValueOrNothing(name);
        }

        var countsEmpty = rest[0] == ':';
        var sign = rest.Length > (countsEmpty ? 1 : 0) ? rest[countsEmpty ? 1 : 0] : ' ';
        var word = sign == ' ' ? "" : rest[(countsEmpty ? 2 : 1)..];
        var value = ValueOf(name);
        var isThere = countsEmpty ? !string.IsNullOrEmpty(value) : value is not null;
        return sign switch
        {
            '-' => isThere ? value! : Nested(word, depth + 1),
            '+' => isThere ? Nested(word, depth + 1) : "",
            '?' => isThere ? value! : throw new FormatException($"the variable {name} must be set{(word.Length > 0 ? $": {Nested(word, depth + 1)}" : "")}"),
            _ => throw Invalid($"${{{inner}}}"),
        };
    }

    private string ValueOrNothing(string name)
    {
        if (ValueOf(name) is { } value)
        {
            return value;
        }

        Missing.Add(name);
        return "";
    }

    private string? ValueOf(string name)
    {
        Used.Add(name);
        return valueOf(name);
    }

    private static string NameAt(string text, int start)
    {
        var end = start;
        while (end < text.Length && (char.IsAsciiLetter(text[end]) || text[end] == '_' || (end > start && char.IsAsciiDigit(text[end]))))
        {
            end++;
        }

        return text[start..end];
    }

    // The brace that closes this one, past those of variables inside.
    private static int EndOf(string text, int start)
    {
        var open = 1;
        for (var at = start; at < text.Length; at++)
        {
            open += text[at] == '{' && text[at - 1] == '$' ? 1 : text[at] == '}' ? -1 : 0;
            if (open == 0)
            {
                return at;
            }
        }

        throw Invalid(text);
    }

    private static FormatException Invalid(string text) =>
        new($"\"{text}\" has invalid interpolation syntax; write $$ for a dollar sign");
}
