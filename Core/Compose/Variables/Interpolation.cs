using System.Text;
using Source = SwarmOrleans.Contracts.VariableOrigin.Types.Source;

namespace SwarmOrleans.Compose.Variables;

/// <summary>
/// Compose's interpolation: <c>$A</c>, <c>${A}</c>, <c>${A:-if unset or empty}</c>, <c>${A-if unset}</c>, <c>${A:+if not empty}</c>, <c>${A+if set}</c>,
/// <c>${A:?error}</c> and <c>${A?error}</c>. The text after the operator is interpolated too. <c>$$</c> is a dollar sign.
/// </summary>
/// <param name="valueOf">Null for a variable that is not set.</param>
internal sealed class Interpolation(Func<string, string?> valueOf)
{
    private const int MaxDepth = 20;

    // Each line of a .env file can double a value.
    private const int MaxExpansion = 16 << 20;

    private long _expanded;

    /// <summary>The variables that were referenced.</summary>
    public HashSet<string> Used { get; } = new(StringComparer.Ordinal);

    /// <summary>The variables that are not set and have no default.</summary>
    public HashSet<string> Missing { get; init; } = new(StringComparer.Ordinal);

    /// <summary>An unset <c>$NAME</c> inside a default stays as it is written: stack files have password hashes there.</summary>
    public bool IsForStack { get; init; }

    /// <summary>More variables may be set later, so a required one may be missing.</summary>
    public bool IsPartial { get; init; }

    /// <summary>The log that the lookups write to.</summary>
    public VariableLog Log { get; init; } = new();

    /// <summary>The text that interpolates to <paramref name="text"/>.</summary>
    public static string Escape(string text) => text.Replace("$", "$$", StringComparison.Ordinal);

    /// <param name="text">As written.</param>
    /// <param name="note">Receives warnings about surprising interpolation.</param>
    /// <exception cref="FormatException">The syntax is invalid, or a required variable is not set.</exception>
    public string Apply(string text, Action<string>? note = null) => text.Contains('$', StringComparison.Ordinal) ? Expand(text, IsForStack ? note : null, 0) : text;

    private string Expand(string text, Action<string>? note, int depth)
    {
        if (depth > MaxDepth)
        {
            throw new FormatException($"variables are nested more than {MaxDepth} deep");
        }

        var result = new StringBuilder();
        for (var at = 0; at < text.Length; at++)
        {
            switch (text.AsSpan(at))
            {
                case ['$', '$', ..]:
                    result.Append(text[at++]);
                    if (depth > 0)
                    {
                        note?.Invoke("$$ in a default is one dollar sign, as in Compose; docker stack deploy keeps both");
                    }

                    break;
                case ['$', '{', ..]:
                    var end = EndOf(text, at + 2);
                    result.Append(Braced(text[(at + 2)..end], note, depth));
                    at = end;
                    break;
                case ['$', ..] when NameAt(text, at + 1) is { Length: > 0 } name:
                    at += name.Length;
                    result.Append(Unbraced(name, text.AsSpan(at + 1), note, depth));
                    break;
                default:
                    result.Append(text[at]);
                    break;
            }
        }

        return result.ToString();
    }

    private string Unbraced(string name, ReadOnlySpan<char> rest, Action<string>? note, int depth)
    {
        if (IsForStack && depth > 0 && valueOf(name) is null)
        {
            note?.Invoke("an unset $NAME in a default is kept as text; compose up replaces it with an empty string");
            return $"${name}";
        }

        if (rest is ['-' or '?', ..] or [':', '-' or '?', ..])
        {
            note?.Invoke($"the text after ${name} is kept, as in Compose; docker stack deploy reads it as a default. Write ${{{name}}}");
        }

        return ValueOrNothing(name);
    }

    private string Braced(string inner, Action<string>? note, int depth)
    {
        var name = NameAt(inner, 0);
        if (name.Length > 0 && name.Length == inner.Length)
        {
            return ValueOrNothing(name);
        }

        var (countsEmpty, rest) = inner[name.Length..] is [':', .. var after] ? (true, after) : (false, inner[name.Length..]);
        var value = name.Length > 0 ? ValueOf(name) : throw Invalid($"${{{inner}}}");
        var isSet = countsEmpty ? !string.IsNullOrEmpty(value) : value is not null;
        return rest switch
        {
            ['-' or '?', ..] when isSet => value!,
            ['?', ..] when IsPartial => "",
            ['-', .. var word] when value is null => Default(name, word, note, depth),
            ['-', .. var word] => Expand(word, note, depth + 1),
            ['+', .. var word] => isSet ? Expand(word, note, depth + 1) : "",
            ['?', .. var word] => throw new FormatException($"the variable {name} must be set{(word.Length > 0 ? $": {Expand(word, note, depth + 1)}" : "")}"),
            _ => throw Invalid($"${{{inner}}}"),
        };
    }

    private string Default(string name, string word, Action<string>? note, int depth)
    {
        Log.Found(name);
        var text = Expand(word, note, depth + 1);
        Log.Add(new VariableUse(name, text.Length > 0 ? Source.Default : Source.Unset));
        return text;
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
        var value = valueOf(name);
        _expanded += value?.Length ?? 0;
        return _expanded <= MaxExpansion ? value : throw new FormatException($"variables expand to more than {MaxExpansion >> 20} MiB");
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

    // The matching brace, so that a default can be JSON; the last one if the braces are unbalanced.
    private static int EndOf(string text, int start)
    {
        var open = 1;
        for (var at = start; at < text.Length; at++)
        {
            open += text[at] == '{' ? 1 : text[at] == '}' ? -1 : 0;
            if (open == 0)
            {
                return at;
            }
        }

        return text.LastIndexOf('}') is var last && last >= start ? last : throw Invalid(text);
    }

    private static FormatException Invalid(string text) =>
        new($"\"{text}\" has invalid interpolation syntax; write $$ for a dollar sign");
}
