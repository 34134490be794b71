using SwarmOrleans.Compose.Merging;
using SwarmOrleans.Compose.Variables;
using SwarmOrleans.Compose.Yaml;
using YamlDotNet.Core;
using YamlDotNet.RepresentationModel;

namespace SwarmOrleans.Compose.Stacks;

/// <summary>Prints the merged stack files with anchors resolved and variables interpolated.</summary>
public static class StackText
{
    private static readonly string[] WithVariables = ["services", "networks", "volumes", "secrets", "configs"];

    /// <param name="contents">Name and content of each file.</param>
    /// <param name="valueOf">Variables; null to leave them as they are written.</param>
    /// <exception cref="StackFileException">A file cannot be read.</exception>
    public static string Write(IReadOnlyList<(string File, byte[] Content)> contents, Func<string, string?>? valueOf)
    {
        ArgumentNullException.ThrowIfNull(contents);
        var merged = contents.Select(c => YamlFile.Read(c.File, c.Content)).Aggregate(StackMerge.Merge);
        var variables = valueOf is null ? null : new Interpolation(valueOf);
        var root = new YamlMappingNode();
        foreach (var entry in merged.Entries)
        {
            root.Add(entry.Key, Node(entry.Value, WithVariables.Contains(entry.Key) ? variables : null));
        }

        using var text = new StringWriter { NewLine = "\n" };
        new YamlStream(new YamlDocument(root)).Save(text, assignAnchors: false);

        // Drops the YAML document end marker.
        return text.ToString().Replace("\n...\n", "\n", StringComparison.Ordinal);
    }

    private static YamlNode Node(StackValue value, Interpolation? variables) => value switch
    {
        StackMap map => new YamlMappingNode(map.Entries.SelectMany(e => (YamlNode[])[new YamlScalarNode(e.Key), Node(e.Value, variables)])),
        StackList list => new YamlSequenceNode(list.Items.Select(i => Node(i, variables))),
        StackScalar scalar => Scalar(scalar, variables),
        _ => throw new StackFileException(value.Location, "unknown value type"),
    };

    private static YamlScalarNode Scalar(StackScalar scalar, Interpolation? variables)
    {
        try
        {
            return new YamlScalarNode(variables?.Apply(scalar.Text) ?? scalar.Text) { Style = scalar.IsQuoted ? ScalarStyle.DoubleQuoted : ScalarStyle.Any };
        }
        catch (FormatException e)
        {
            throw new StackFileException(scalar.Location, e.Message);
        }
    }
}
