using SwarmOrleans.Compose.Grammars;
using YamlDotNet.Core;
using YamlDotNet.RepresentationModel;

namespace SwarmOrleans.Compose.Yaml;

/// <summary>Reads the YAML of a stack file. Anchors, aliases and merge keys are resolved; how much they may grow to is bounded.</summary>
internal sealed class YamlFile
{
    public const int LargestFile = 10 << 20;
    private const int MaxValues = 200_000;
    private const int MaxDepth = 100;
    private const string MergeKey = "<<";

    private readonly string _file;
    private int _values;

    private YamlFile(string file) => _file = file;

    /// <summary>Reads a file.</summary>
    /// <param name="file">Its name, for messages.</param>
    /// <param name="content">Text in UTF-8, or in UTF-16 or UTF-32 with a byte-order mark.</param>
    /// <exception cref="StackFileException">It is no YAML, or not a map at its top.</exception>
    public static StackMap Read(string file, ReadOnlySpan<byte> content) => ReadDocuments(file, content) switch
    {
        [var only] => only,
        var several => throw new StackFileException(several[1].Location, "multiple YAML documents are not supported; use one file for each"),
    };

    /// <summary>Reads the documents of a file; there is at least one.</summary>
    public static IReadOnlyList<StackMap> ReadDocuments(string file, ReadOnlySpan<byte> content)
    {
        var start = new SourceLocation(file, 1, 1);
        if (content.Length > LargestFile)
        {
            throw new StackFileException(start, $"the file has {content.Length} bytes; the limit is {LargestFile}");
        }

        string text;
        try
        {
            text = TextFiles.Decode("stack file", file, content);
        }
        catch (InvalidValueException e)
        {
            throw new StackFileException(start, e.Message);
        }

        return new YamlFile(file).Read(text).ConvertAll(d => d as StackMap ?? throw new StackFileException(start, "the top level must be a mapping, with keys like \"services:\""));
    }

    private List<StackValue> Read(string text)
    {
        try
        {
            new YamlStructureCheck(_file, MaxDepth).Check(text);
            var stream = new YamlStream();
            stream.Load(new StringReader(text));
            return stream.Documents.Count > 0 ? [.. stream.Documents.Select(d => Convert(d.RootNode, 0))] : throw new StackFileException(new SourceLocation(_file, 1, 1), "the file is empty");
        }
        catch (YamlException e)
        {
            throw HabitOf(text, e) is var (line, column, habit) && habit.Length > 0
                ? new StackFileException(new SourceLocation(_file, line, column), habit)
                : new StackFileException(At(e.Start), e.InnerException?.Message ?? e.Message);
        }
    }

    // What people's editors and web pages do to a file: the parser's own words would not lead to it.
    private static (long Line, long Column, string Habit) HabitOf(string text, YamlException failure)
    {
        var lines = text.Split('\n');
        if (text.StartsWith("```", StringComparison.Ordinal))
        {
            return (1, 1, "the file is wrapped in a Markdown code fence; remove the ``` lines");
        }

        var failed = (int)Math.Clamp(failure.Start.Line - 1, 0, lines.Length - 1);
        var tab = !failure.Message.Contains("tab", StringComparison.Ordinal) && !failure.Message.Contains("cannot start any token", StringComparison.Ordinal) ? -1
            : Array.FindIndex(lines, failed, l => l.AsSpan(0, l.Length - l.AsSpan().TrimStart().Length).Contains('\t') && l.AsSpan().Trim().Length > 0);
        if (tab >= 0)
        {
            return (tab + 1, lines[tab].IndexOf('\t', StringComparison.Ordinal) + 1, "the line is indented with a tab; YAML requires spaces");
        }

        var near = Array.FindIndex(lines, Math.Max(0, failed - 1), l => l.Contains('\u00a0', StringComparison.Ordinal));
        near = near >= 0 ? near : Array.FindLastIndex(lines, failed, l => l.Contains(":\u00a0", StringComparison.Ordinal));
        return near >= 0 ? (near + 1, lines[near].IndexOf('\u00a0', StringComparison.Ordinal) + 1, "the line has a no-break space; replace it with a regular space") : (0, 0, "");
    }

    private StackValue Convert(YamlNode node, int depth)
    {
        var location = At(node.Start);
        if (++_values > MaxValues)
        {
            throw new StackFileException(location, $"the file has more than {MaxValues} values after alias expansion");
        }

        if (depth > MaxDepth)
        {
            throw new StackFileException(location, $"values are nested more than {MaxDepth} deep");
        }

        StackValue value = node switch
        {
            YamlScalarNode { Value: { } text } when text.Contains('\0', StringComparison.Ordinal) => throw new StackFileException(location, "the value contains a NUL character"),
            YamlScalarNode scalar => new StackScalar(location, scalar.Value ?? "", scalar.Style is not (ScalarStyle.Any or ScalarStyle.Plain) || scalar.Tag == "tag:yaml.org,2002:str"),
            YamlSequenceNode list => new StackList(location, [.. list.Children.Select(c => Convert(c, depth + 1))]),
            YamlMappingNode map => ConvertMap(location, map, depth),
            _ => throw new StackFileException(location, "unknown value type"),
        };
        return node.Tag == "!reset" ? value with { Tag = MergeTag.Reset } : node.Tag == "!override" ? value with { Tag = MergeTag.Override } : value;
    }

    // The map's own keys win over merged ones, earlier merged ones over later ones.
    private StackMap ConvertMap(SourceLocation location, YamlMappingNode map, int depth)
    {
        var entries = new OrderedDictionary<string, StackEntry>(StringComparer.Ordinal);
        var merged = new List<StackMap>();
        foreach (var (key, value) in map.Children)
        {
            var name = key is YamlScalarNode { Value: { } text } ? text : throw new StackFileException(At(key.Start), "a key must be a string");
            var converted = Convert(value, depth + 1);
            if (name == MergeKey)
            {
                merged.AddRange(MergedMaps(converted));
            }
            else
            {
                entries[name] = new StackEntry(At(key.Start), name, converted);
            }
        }

        foreach (var entry in merged.SelectMany(m => m.Entries))
        {
            entries.TryAdd(entry.Key, entry);
        }

        return new StackMap(location, [.. entries.Values]);
    }

    private static IEnumerable<StackMap> MergedMaps(StackValue value) => value switch
    {
        StackMap map => [map],
        StackList list => list.Items.SelectMany(MergedMaps),
        _ => throw new StackFileException(value.Location, $"\"{MergeKey}\" takes a map, or a list of maps"),
    };

    private SourceLocation At(Mark mark) => new(_file, mark.Line, mark.Column);
}
