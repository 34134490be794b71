using System.Text.RegularExpressions;
using SwarmOrleans.Compose.Grammars;
using SwarmOrleans.Compose.Yaml;

namespace SwarmOrleans.Compose.Variables;

/// <summary>Reads files in Compose's <c>.env</c> format. Errors never quote a value, which may be a password.</summary>
internal sealed partial class DotEnv
{
    public const int LargestFile = 1 << 20;

    private readonly Interpolation _interpolation;
    private readonly Func<string, string?> _outer;

    /// <param name="outer">Variables that take precedence in references, such as the shell's.</param>
    /// <param name="missing">Receives the names of referenced variables that are not set.</param>
    public DotEnv(Func<string, string?> outer, HashSet<string>? missing = null)
    {
        _outer = outer;
        _interpolation = new Interpolation(ValueOf) { Missing = missing ?? [] };
    }

    /// <summary>The variables of the files read so far; later ones replace earlier ones.</summary>
    public Dictionary<string, string> Values { get; } = new(StringComparer.Ordinal);

    public string? ValueOf(string name) => _outer(name) ?? Values.GetValueOrDefault(name);

    /// <exception cref="StackFileException">A line is invalid.</exception>
    public void Read(string file, byte[] content)
    {
        var (at, text) = (0, "");
        try
        {
            text = TextFiles.Decode("env file", file, content);
            text = text.Contains('\n', StringComparison.Ordinal) ? text : text.Replace('\r', '\n');
            while ((at += Blank().Match(text, at).Length) < text.Length)
            {
                at += ReadStatement(Statement().Match(text, at));
            }
        }
        catch (Exception e) when (e is FormatException or InvalidValueException)
        {
            var before = text.AsSpan(0, at);
            var message = e.Message is ['"', ..] ? "the value has invalid interpolation syntax; put it in single quotes" : e.Message;
            throw new StackFileException(new SourceLocation(file, before.Count('\n') + 1, at - before.LastIndexOf('\n')), message);
        }
    }

    private int ReadStatement(Match statement)
    {
        var name = statement.Success ? statement.Groups["name"].Value : throw new FormatException("the line is not of the form NAME=VALUE");
        var (quoted, plain) = (statement.Groups["quoted"], statement.Groups["plain"]);
        var value = (quoted.Value, plain.Value) switch
        {
            (['\'', .. var inner, _], _) => Escape().Replace(inner, e => e.Value == @"\'" ? "'" : e.Value),
            (['"', .. var inner, _], _) => _interpolation.Apply(Escape().Replace(inner, e => Unescape(e.Value))),
            (_, ['"' or '\'', ..]) => throw new FormatException($"the value of {name} has an unterminated quote"),
            _ when plain.Success => _interpolation.Apply(plain.Value.Split(" #", 2)[0].TrimEnd()),
            _ => _outer(name),
        };
        if (value is not null)
        {
            Values[name] = value;
        }

        return statement.Length;
    }

    private static string Unescape(string escape) => escape[1] switch
    {
        '$' => "$$",
        '"' or '\\' => escape[1..],
        'a' or 'b' or 'f' or 'n' or 'r' or 't' or 'v' => Regex.Unescape(escape),
        '0' when escape.Length > 2 => $"{(char)Convert.ToInt32(escape[1..], 8)}",
        _ => escape,
    };

    [GeneratedRegex(@"\G(?>\s+|#.*)*")]
    private static partial Regex Blank();

    [GeneratedRegex("""
        \G (?:export[ \t]+)? (?<name>(?>[\w.\[\]-]+)) (?>[^\S\n]*)
        (?: \n | \z | [=:] (?>[^\S\n]*) (?: (?<quoted> "(?>[^"\\]+|\\[\s\S])*" | '(?>[^'\\]+|\\[\s\S])*' ) | (?<plain>.*) ) )
        """, RegexOptions.IgnorePatternWhitespace)]
    private static partial Regex Statement();

    [GeneratedRegex(@"\\(?:0[0-3][0-7]{2}|.)")]
    private static partial Regex Escape();
}
