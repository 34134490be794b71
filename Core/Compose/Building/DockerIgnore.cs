using System.Text;
using System.Text.RegularExpressions;

namespace SwarmOrleans.Compose.Building;

/// <summary>The patterns of a <c>.dockerignore</c> file. Paths are relative to the context, with slashes.</summary>
internal sealed class DockerIgnore
{
    private readonly List<Pattern> _patterns = [];

    public DockerIgnore(string text)
    {
        foreach (var line in text.TrimStart('\uFEFF').Split('\n').Where(line => !line.StartsWith('#')))
        {
            var written = line.Trim();
            var isException = written.StartsWith('!');
            var glob = Clean(isException ? written[1..].Trim() : written);
            if (glob.Length > 0 && Compile(glob) is { } expression)
            {
                _patterns.Add(new Pattern(expression, glob, isException));
            }
        }
    }

    /// <summary>The last pattern decides that matches the path or a directory above it.</summary>
    public bool Excludes(string path) =>
        _patterns.FindLast(pattern => pattern.Matches(path)) is { IsException: false };

    /// <summary>Whether nothing below a directory can be in the context, so that it need not be read.</summary>
    public bool ExcludesAllOf(string directory)
    {
        var last = _patterns.FindLastIndex(pattern => pattern.Matches(directory));
        return last >= 0 && !_patterns.Skip(last).Any(MayInclude);

        bool MayInclude(Pattern pattern) => pattern.IsException
            && (pattern.Prefix.StartsWith(directory, StringComparison.Ordinal)
                || directory.StartsWith(pattern.Prefix, StringComparison.Ordinal));
    }

    private static string Clean(string glob)
    {
        var parts = new List<string>();
        foreach (var part in glob.Split('/').Where(part => part is not ("" or ".")))
        {
            if (part == ".." && parts is [.., not ".."])
            {
                parts.RemoveAt(parts.Count - 1);
            }
            else
            {
                parts.Add(part);
            }
        }

        return string.Join('/', parts);
    }

    private static Regex? Compile(string glob)
    {
        var expression = new StringBuilder("^");
        for (var i = 0; i < glob.Length;)
        {
            var (text, length) = glob.AsSpan(i) switch
            {
                "**" => (".*", 2),
                ['*', '*', '/', ..] => ("(?:.*/)?", 3),
                ['*', '*', .. var suffix] when i == 0 && !suffix.ContainsAny("*?[]\\") => (".*", 2),
                ['*', '*', ..] => ("(?:.*/)?", 2),
                ['*', ..] => ("[^/]*", 1),
                ['?', ..] => ("[^/]", 1),
                ['[', '^', ..] => ("[^", 2),
                ['[', ..] => ("[", 1),
                ['\\', var escaped, ..] => (Regex.Escape(escaped.ToString()), 2),
                _ => (Regex.Escape(glob[i].ToString()), 1),
            };
            expression.Append(text);
            i += length;
        }

        try
        {
            return new Regex($@"{expression}(?:/|\z)", RegexOptions.Singleline);
        }
        catch (RegexParseException)
        {
            // The builder reports it.
            return null;
        }
    }

    private sealed record Pattern(Regex Expression, string Glob, bool IsException)
    {
        // Most paths lack this text, which is much quicker to find out than a failed match.
        private readonly string _literal = Glob.Split('[', '\\')[0].Split('*', '?', '/').MaxBy(part => part.Length)!;

        public string Prefix { get; } = Glob.Split('*', '?', '[', '\\')[0];

        public bool Matches(string path) =>
            path.Contains(_literal, StringComparison.Ordinal) && Expression.IsMatch(path);
    }
}
