using System.Diagnostics.CodeAnalysis;
using Google.Protobuf.WellKnownTypes;
using SwarmOrleans.Compose.Grammars;
using SwarmOrleans.Compose.Variables;
using SwarmOrleans.Compose.Yaml;

namespace SwarmOrleans.Compose.Stacks;

/// <summary>Reads one YAML mapping and interpolates its values. <see cref="End"/> rejects the keys that were never read.</summary>
internal sealed class MapReader(StackMap map, Interpolation? variables, Warnings warnings)
{
    private const string Extension = "x-";

    private readonly HashSet<string> _known = new(StringComparer.Ordinal);

    public SourceLocation Location => map.Location;

    public Warnings Warnings => warnings;

    /// <summary>The mapping is part of a Compose project: it is already interpolated, and has the meaning of <c>docker compose</c>.</summary>
    public bool IsProject => variables is null;

    public static MapReader ForProject(StackMap map, Warnings warnings) => new(map, null, warnings);

    /// <summary>The value of a key; null when it is not given, or given without a value.</summary>
    public StackValue? Value(string key)
    {
        _known.Add(key);
        return map[key] is { } value and not StackScalar { IsNull: true } ? value : null;
    }

    public bool Has(string key)
    {
        _known.Add(key);
        return map.Entries.Any(e => e.Key == key);
    }

    /// <summary>A text; null when it is not given.</summary>
    public string? Text(string key) => Value(key) is { } value ? TextOf(key, value) : null;

    /// <summary>A value in one of the grammars that flags have too.</summary>
    public T? Parse<T>(string key, Func<string, string, T> parse) => Value(key) is { } value ? ParseOf(key, value, parse) : default;

    public T ParseOf<T>(string key, StackValue value, Func<string, string, T> parse) => StackFileException.At(value.Location, () => parse(key, TextOf(key, value)));

    public Duration? Duration(string key) => Parse(key, Durations.Parse);

    /// <summary>A yes or no, in any of the words that YAML has had for it.</summary>
    public bool? Flag(string key) => Value(key) is not { } value ? null : TextOf(key, value).ToLowerInvariant() switch
    {
        "true" or "yes" or "on" or "y" => true,
        "false" or "no" or "off" or "n" => false,
        var text => throw new StackFileException(value.Location, $"{key}: \"{text}\" must be true or false"),
    };

    public ulong? Whole(string key) => Value(key) is { } value ? ParseOf(key, value, Quantities.Whole) : null;

    /// <summary>
    /// Permissions of a file. In quotes, or after a 0, they are octal; a number without either is a decimal one in YAML, which few expect: 440 is 0670.
    /// </summary>
    public uint? Mode(string key)
    {
        if (Value(key) is not { } value)
        {
            return null;
        }

        if (value is StackScalar { IsQuoted: false, Text: [not '0', ..] } plain && PlainNumbers.Value(plain.Text) is { } number)
        {
            var octal = Convert.ToString((long)number, 8);
            warnings.Note(value.Location, $"{key}: {plain.Text} is a decimal number here, the same as 0{octal}; write 0{plain.Text} for permissions");
            return ParseOf(key, new StackScalar(value.Location, octal, IsQuoted: true), FileModes.Parse);
        }

        return ParseOf(key, value, (field, text) => FileModes.Parse(field, text.StartsWith("0o", StringComparison.Ordinal) ? text[2..] : text));
    }

    /// <summary>One of several words.</summary>
    public T? Word<T>(string key, params (string Word, T Value)[] words)
        where T : struct
    {
        if (Value(key) is not { } value)
        {
            return null;
        }

        var text = TextOf(key, value);
        foreach (var (word, meaning) in words)
        {
            if (word == text)
            {
                return meaning;
            }
        }

        throw new StackFileException(value.Location, $"{key}: \"{text}\" is unknown; use {string.Join(", ", words.Select(w => w.Word))}");
    }

    public MapReader? Map(string key) => Value(key) is { } value ? MapOf(key, value) : null;

    public MapReader MapOf(string key, StackValue value) =>
        value is StackMap inner ? new MapReader(inner, variables, warnings) : throw new StackFileException(value.Location, $"{key}: must be a mapping");

    /// <summary>Items of a list; a single value is a list of one where <paramref name="orOne"/> allows it.</summary>
    public IEnumerable<StackValue> List(string key, bool orOne = false) => Value(key) switch
    {
        null => [],
        StackList list => list.Items,
        StackScalar one when orOne => [one],
        var other => throw new StackFileException(other.Location, $"{key}: must be a list"),
    };

    public IEnumerable<string> Texts(string key, bool orOne = false) => List(key, orOne).Select(v => TextOf(key, v));

    /// <summary>The named values of a map, for sections whose keys are the user's.</summary>
    public IEnumerable<(string Name, StackValue Value)> Named(string key) => Value(key) switch
    {
        null => [],
        StackMap inner => inner.Entries.Select(e => (e.Key, e.Value)),
        var other => throw new StackFileException(other.Location, $"{key}: must be a mapping"),
    };

    /// <summary>Names with texts, as a map or as a list of <c>name=text</c>. A name without text has none.</summary>
    public IEnumerable<(string Name, string? Text)> Pairs(string key, char separator = '=')
    {
        foreach (var entry in Value(key) switch
        {
            null => [],
            StackMap inner => inner.Entries.Select(e => (e.Key, Text: e.Value is StackScalar { IsNull: true } ? null : PairText(key, e))),
            StackList list => list.Items.Select(v => Split(TextOf(key, v), separator)),
            var other => throw new StackFileException(other.Location, $"{key}: must be a mapping, or a list of name{separator}value"),
        })
        {
            yield return entry;
        }
    }

    public string TextOf(string key, StackValue value)
    {
        if (value is not StackScalar scalar)
        {
            throw new StackFileException(value.Location, $"{key}: must be a scalar");
        }

        try
        {
            return variables?.Apply(scalar.Text, note => warnings.Note(scalar.Location, $"{key}: {note}")) ?? scalar.Text;
        }
        catch (FormatException e)
        {
            throw new StackFileException(value.Location, $"{key}: {e.Message}");
        }
    }

    /// <summary>Reports those of the keys that have not been read as having no effect.</summary>
    public void Ignore(string where, params ReadOnlySpan<string> keys)
    {
        foreach (var key in keys)
        {
            if (_known.Add(key) && map[key] is not null)
            {
                Unsupported(key, where);
            }
        }
    }

    /// <summary>Reports a key whose value has no effect.</summary>
    public void Unsupported(string key, string where = "") => warnings.Ignored(where + key, map.Entries.First(e => e.Key == key).Location);

    /// <summary>Warns about a stack file's value that <c>docker stack deploy</c> reads differently.</summary>
    public void NoteCorrection(SourceLocation location, string text)
    {
        if (!IsProject)
        {
            warnings.Note(location, $"{text}, unlike with docker stack deploy");
        }
    }

    /// <summary>Refuses keys that a swarm has another place for.</summary>
    public void Refuse(string key, string instead)
    {
        if (map.Entries.FirstOrDefault(e => e.Key == key) is { } entry)
        {
            throw new StackFileException(entry.Location, $"{key}: {instead}");
        }
    }

    [DoesNotReturn]
    public void Fail(string message) => throw new StackFileException(map.Location, message);

    /// <summary>Refuses keys that nothing has asked for, and names the nearest one that is known.</summary>
    public void End()
    {
        foreach (var entry in map.Entries)
        {
            if (!_known.Contains(entry.Key) && !entry.Key.StartsWith(Extension, StringComparison.Ordinal))
            {
                var hint = Spelling.Nearest(entry.Key, _known) is { } nearest ? $"; did you mean \"{nearest}\"?" : "";
                throw new StackFileException(entry.Location, $"unknown key \"{entry.Key}\"{hint}");
            }
        }
    }

    private static (string, string?) Split(string text, char separator) =>
        text.IndexOf(separator, StringComparison.Ordinal) is >= 0 and var at ? (text[..at], text[(at + 1)..]) : (text, null);

    // A flag would be written in another way than the user sees it, and so is a number.
    private string PairText(string key, StackEntry entry)
    {
        var field = $"{key}.{entry.Key}";
        if (entry.Value is not StackScalar { IsQuoted: false } plain)
        {
            return TextOf(field, entry.Value);
        }

        if (plain.Text.ToLowerInvariant() is "true" or "false")
        {
            throw new StackFileException(plain.Location, $"{field}: must be a string, a number or null; write \"{plain.Text}\" in quotes");
        }

        var number = PlainNumbers.Format(plain.Text) ?? plain.Text;
        if (number != plain.Text)
        {
            warnings.Note(plain.Location, $"{field}: {plain.Text} is read as the number {number}; quote it to keep it unchanged");
            return number;
        }

        return TextOf(field, plain);
    }
}
