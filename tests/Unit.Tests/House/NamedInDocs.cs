using System.Text.RegularExpressions;

namespace SwarmOrleans.Tests.Unit.House;

/// <summary>Compares the paths, anchors, types and tests that pages name with those of a source tree. Pure.</summary>
internal sealed partial class NamedInDocs
{
    // Types of .NET, fields of Docker's API, and methods of Aspire.
    private static readonly string[] Foreign = ["TimeProvider", "SslStream", "ConfigOnly", "AddDatabase", "WaitFor", "WaitForCompletion", "WithReference", "WithReplicas"];

    private readonly HashSet<string> _paths = [];
    private readonly HashSet<string> _projectPaths = [];
    private readonly Dictionary<string, HashSet<string>> _anchorsOf;
    private readonly ILookup<string, string> _sourcesOf;
    private readonly List<string> _members;

    /// <summary>A tree of files.</summary>
    /// <param name="files">Path from the root and text of each; the text counts for sources and pages.</param>
    public NamedInDocs(IReadOnlyCollection<(string Path, string Text)> files)
    {
        foreach (var (path, _) in files)
        {
            for (var part = path; part.Length > 0; part = Path.GetDirectoryName(part)!.Replace('\\', '/'))
            {
                _paths.Add(part);
                _projectPaths.Add(RepositoryFiles.FromProject(part));
            }
        }

        _anchorsOf = files
            .Where(file => file.Path.EndsWith(".md", StringComparison.Ordinal))
            .ToDictionary(file => file.Path, file => PageAnchors.Of(Block().Replace(file.Text, "")));

        var sources = files.Where(f => f.Path.EndsWith(".cs", StringComparison.Ordinal) || f.Path.EndsWith(".proto", StringComparison.Ordinal)).ToList();
        _sourcesOf = sources.SelectMany(f => Declaration().Matches(f.Text).Select(m => (Type: m.Groups[1].Value, f.Text))).ToLookup(t => t.Type, t => t.Text);
        var tests = sources.Where(f => f.Path.StartsWith("tests/", StringComparison.Ordinal));
        _members = [.. tests.SelectMany(f => Member().Matches(f.Text)).Select(m => m.Groups[1].Value)];
    }

    /// <summary>What the page names and the tree does not have.</summary>
    /// <param name="page">Its path from the root: links begin at its folder.</param>
    /// <param name="text">Its text.</param>
    public IEnumerable<string> Missing(string page, string text)
    {
        var prose = Block().Replace(text, "");
        var links = Link().Matches(prose).Select(m => m.Groups[1].Value).Where(target => !Resolves(page, target));
        var spans = Span().Matches(prose).Select(m => m.Groups[1].Value).Where(name => !Exists(name));
        return links.Concat(spans).Distinct().Select(name => $"{page}: {name}");
    }

    private bool Resolves(string page, string target)
    {
        var parts = target.Split('#', 2);
        var root = Path.GetFullPath("/");
        var fullPath = Path.GetFullPath(Path.Combine(root, Path.GetDirectoryName(page)!, parts[0]));
        var path = parts[0].Length == 0 ? page : Path.GetRelativePath(root, fullPath).Replace('\\', '/');
        if (parts.Length == 1)
        {
            return _paths.Contains(path);
        }

        return _anchorsOf.TryGetValue(path, out var anchors) && anchors.Contains(parts[1]);
    }

    private bool Exists(string span)
    {
        if (PathName().IsMatch(span) && !span.Contains(".v1.", StringComparison.Ordinal))
        {
            // A page may name a file by the end of its path, and a class without its extension.
            var path = span.TrimEnd('/');
            return _paths.Contains(path) || _paths.Contains($"{path}.cs") || _paths.Any(p => p.EndsWith($"/{path}", StringComparison.Ordinal));
        }

        return !TypeName().IsMatch(span) || _projectPaths.Contains(span) || _paths.Contains($"tests/{span}")
            || IsDeclared(span.TrimEnd('…').Split('.'), span.EndsWith('…'));
    }

    private bool IsDeclared(string[] parts, bool isBeginning)
    {
        var (type, member) = (parts[0], parts[^1]);
        if (parts.Length > 1 && _projectPaths.Contains(type))
        {
            // A folder stands for its namespace.
            (type, member) = (parts[1], parts[^1]);
        }

        if (type == member)
        {
            return Foreign.Contains(type) || _sourcesOf.Contains(type)
                || _members.Exists(m => isBeginning ? m.StartsWith(type, StringComparison.Ordinal) : m == type);
        }

        return _sourcesOf[type].Any(text => Regex.IsMatch(text, $@"\b{member}{(isBeginning ? "" : @"\b")}"));
    }

    [GeneratedRegex(@"\b(?:class|struct|interface|enum|record|union|message|service) ([A-Z]\w+)")]
    private static partial Regex Declaration();

    // Test methods, and values of enums.
    [GeneratedRegex(@"^    (?:public (?:async Task|Task|void|static void) )?([A-Z]\w+)(?:\(|,$)", RegexOptions.Multiline)]
    private static partial Regex Member();

    [GeneratedRegex(@"^```.*?^```", RegexOptions.Singleline | RegexOptions.Multiline)]
    private static partial Regex Block();

    [GeneratedRegex(@"\]\(([^):\s]+)\)")]
    private static partial Regex Link();

    [GeneratedRegex(@"`([^`\n]+)`")]
    private static partial Regex Span();

    [GeneratedRegex(@"^[A-Za-z][\w.-]*/[\w./-]*$")]
    private static partial Regex PathName();

    // One word alone may be a name that a user gave.
    [GeneratedRegex(@"^[A-Z][a-z0-9]+(?:[A-Z_.]\w*)(?:\.\w+)*…?$")]
    private static partial Regex TypeName();
}
