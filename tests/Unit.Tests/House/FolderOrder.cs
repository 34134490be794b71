using System.Text.RegularExpressions;

namespace SwarmOrleans.Tests.Unit.House;

/// <summary>Holds a project's sources to its layout. It reads text, since constants leave no trace in IL.</summary>
internal sealed partial class FolderOrder
{
    private readonly ProjectLayout _layout;
    private readonly ILookup<string, int> _placesOfNamespace;
    private readonly ILookup<string, (string Namespace, int Place)> _declarations;

    public FolderOrder(ProjectLayout layout)
    {
        _layout = layout;
        Sources = RepositoryFiles.All
            .Where(path => path.StartsWith($"{layout.Root}/", StringComparison.Ordinal))
            .Where(path => Path.GetExtension(path) == ".cs")
            .ToDictionary(path => path, RepositoryFiles.Read);
        _placesOfNamespace = Sources.ToLookup(file => NamespaceOf(file.Value), file => layout.PlaceOf(file.Key));
        var types =
            from file in Sources
            from match in TypeDeclaration().Matches(file.Value)
            select (Name: match.Groups[1].Value, Home: (NamespaceOf(file.Value), layout.PlaceOf(file.Key)));
        _declarations = types.ToLookup(type => type.Name, type => type.Home);
    }

    public Dictionary<string, string> Sources { get; }

    /// <summary>The imports of ordered projects that a source or project file makes for all files.</summary>
    public static IEnumerable<string> GlobalUsingsIn(string text) =>
        from match in GlobalUsing().Matches(text)
        let name = match.Groups[1].Value
        where ProjectLayout.All.Any(layout => name.StartsWith($"{layout.RootNamespace}.", StringComparison.Ordinal))
        select name;

    public IEnumerable<string> FaultsOf(string path, string text)
    {
        var place = _layout.PlaceOf(path);
        if (place < 0)
        {
            return FaultsOutsideTheOrder(path, text);
        }

        var folder = _layout.Order[place];
        var expected = _layout.RootNamespace + (_layout.IsFeature ? "" : $".{folder.Replace('/', '.')}");
        if (_layout.NamespacesFollowFolders && NamespaceOf(text) != expected)
        {
            return [$"{path}: its namespace must be {expected}"];
        }

        return UsedAfter(place, text).Select(other => $"{path}: {folder} uses {other}, which comes after it");
    }

    private static string NamespaceOf(string text) =>
        string.Join(' ', NamespaceDeclaration().Matches(text).Select(match => match.Groups[1].Value));

    private IEnumerable<string> FaultsOutsideTheOrder(string path, string text)
    {
        var folder = Path.GetDirectoryName(path[(_layout.Root.Length + 1)..]);
        if (folder != "")
        {
            return [$"{path}: {folder} has no place in the order"];
        }

        if (!_layout.NamespacesFollowFolders)
        {
            return UsedAfter(-1, text).Select(other => $"{path}: it is beside the folders and uses {other}");
        }

        // Nothing can use top-level statements.
        return TypeDeclaration().IsMatch(text) ? [$"{path}: it is in no folder"] : [];
    }

    private IEnumerable<string> UsedAfter(int place, string text) =>
        PlacesUsedBy(text).Where(used => used > place).Distinct().Order().Select(used => _layout.Order[used]);

    private IEnumerable<int> PlacesUsedBy(string text)
    {
        var visible = Import().Matches(text).Select(match => match.Groups[1].Value).Append(NamespaceOf(text)).ToList();
        foreach (var name in visible.Where(_placesOfNamespace.Contains))
        {
            yield return _placesOfNamespace[name].Min();
        }

        // A qualified name needs no using, nor does a type whose namespace spans two folders.
        foreach (var parts in DottedName().Matches(text).Select(match => match.Value.Split('.')))
        {
            for (var i = 0; i < parts.Length; i++)
            {
                foreach (var (home, place) in _declarations[parts[i]])
                {
                    var qualifier = $".{string.Join('.', parts[..i])}";
                    if (i == 0 ? visible.Contains(home) : $".{home}".EndsWith(qualifier, StringComparison.Ordinal))
                    {
                        yield return place;
                    }
                }
            }
        }
    }

    [GeneratedRegex(@"^namespace ([\w.]+)", RegexOptions.Multiline)]
    private static partial Regex NamespaceDeclaration();

    [GeneratedRegex(
        @"^(?:[a-z]+ )*(?:class|struct|interface|enum|record|union|delegate .+?) ([A-Z]\w*)", RegexOptions.Multiline)]
    private static partial Regex TypeDeclaration();

    [GeneratedRegex(@"^using (?:\w+ = )?(?:global::)?([\w.]+);", RegexOptions.Multiline)]
    private static partial Regex Import();

    [GeneratedRegex(@"^\s*(?:global using |<Using ).*?(SwarmOrleans[\w.]*)", RegexOptions.Multiline)]
    private static partial Regex GlobalUsing();

    [GeneratedRegex(@"\w+(?:\.\w+)*")]
    private static partial Regex DottedName();
}
