using SwarmOrleans.Compose.Yaml;

namespace SwarmOrleans.Compose.Merging;

/// <summary>
/// Merges stack files: maps are combined, lists appended, scalars replaced; a null keeps the earlier value. Commands are replaced whole, as are log
/// options when the driver changes. Ports, volumes, secrets and configs are merged by key. <c>!reset</c> and <c>!override</c> work as in Compose.
/// </summary>
internal static class StackMerge
{
    private static readonly HashSet<string> Whole = new(StringComparer.Ordinal) { "command", "entrypoint", "test", "external" };

    // Lists of NAME=TEXT, which may be maps in the other file.
    private static readonly HashSet<string> Pairs = new(StringComparer.Ordinal) { "environment", "labels", "sysctls", "driver_opts", "options" };

    // Lists that may be a single value.
    private static readonly HashSet<string> Lists = new(StringComparer.Ordinal) { "env_file", "dns", "dns_search", "tmpfs" };

    public static StackMap Read(IReadOnlyList<(string File, byte[] Content)> contents) =>
        contents.Select(c => YamlFile.Read(c.File, c.Content)).Aggregate((first, second) => (StackMap)Merge("", first.WithoutTags(), second)).WithoutTags();

    private static StackValue Merge(string key, StackValue first, StackValue second)
    {
        if (second.Tag != MergeTag.None)
        {
            return second;
        }

        if (first is StackScalar { IsNull: true } || second is StackScalar { IsNull: true })
        {
            return second is StackScalar { IsNull: true } ? first : second;
        }

        if (Pairs.Contains(key))
        {
            (first, second) = (AsMap(first, hasTexts: true), AsMap(second, hasTexts: true));
        }
        else if (Lists.Contains(key))
        {
            (first, second) = (AsList(first), AsList(second));
        }
        else if (key is "networks" or "depends_on" && first.GetType() != second.GetType())
        {
            (first, second) = (AsMap(first, hasTexts: false), AsMap(second, hasTexts: false));
        }

        return (first, second) switch
        {
            _ when Whole.Contains(key) => second,
            (StackMap a, StackMap b) when key == "logging" && TextOf(a["driver"]) is { } old && TextOf(b["driver"]) is { } next && old != next => second,
            (StackMap a, StackMap b) => new StackMap(b.Location, [.. Join(a, b)]),
            (StackList a, StackList b) => new StackList(b.Location, [.. Continue(key, a, b)]),
            _ => second,
        };
    }

    private static IEnumerable<StackEntry> Join(StackMap first, StackMap second) => first.Entries
        .Select(e => second.Entries.FirstOrDefault(o => o.Key == e.Key) is { } other ? other with { Value = Merge(e.Key, e.Value, other.Value) } : e)
        .Concat(second.Entries.Where(e => first.Entries.All(f => f.Key != e.Key)));

    private static IEnumerable<StackValue> Continue(string key, StackList first, StackList second)
    {
        var replaced = second.Items.Select(i => IdentityOf(key, i)).ToHashSet(StringComparer.Ordinal);
        return first.Items.Where(i => !replaced.Contains(IdentityOf(key, i))).Concat(second.Items);
    }

    // What two entries of a list have in common when they mean the same thing.
    private static string IdentityOf(string key, StackValue item) => (key, item) switch
    {
        ("ports", StackMap map) => PortOf(TextOf(map["published"]) ?? "", TextOf(map["target"]) ?? "", TextOf(map["protocol"]) ?? "tcp"),
        ("ports", StackScalar text) => PortOf(text.Text),
        ("volumes", StackMap map) => TextOf(map["target"]) ?? "",
        ("volumes", StackScalar text) => text.Text.Split(':') is [var only] ? only : text.Text.Split(':')[1],
        ("secrets" or "configs", StackMap map) => TextOf(map["source"]) ?? "",
        (_, StackScalar text) => text.Text,
        _ => $"{item.Location}",
    };

    private static string PortOf(string text)
    {
        var parts = text.Split('/');
        var sides = parts[0].Split(':');
        return PortOf(sides.Length > 1 ? sides[^2] : "", sides[^1], parts.Length > 1 ? parts[1] : "tcp");
    }

    // One that is published under no number of its own is known by its target.
    private static string PortOf(string published, string target, string protocol) => published is "" or "0" ? $"->{target}/{protocol}" : $"{published}/{protocol}";

    private static string? TextOf(StackValue? value) => (value as StackScalar)?.Text;

    private static StackValue AsList(StackValue value) => value is StackScalar ? new StackList(value.Location, [value]) : value;

    private static StackValue AsMap(StackValue value, bool hasTexts) =>
        value is not StackList list ? value : new StackMap(list.Location, [.. list.Items.OfType<StackScalar>().Select(i => Entry(i, hasTexts))]);

    private static StackEntry Entry(StackScalar item, bool hasText)
    {
        var equals = hasText ? item.Text.IndexOf('=', StringComparison.Ordinal) : -1;
        return new StackEntry(
            item.Location,
            equals < 0 ? item.Text : item.Text[..equals],
            equals < 0 ? new StackScalar(item.Location, "", IsQuoted: false) : new StackScalar(item.Location, item.Text[(equals + 1)..], IsQuoted: true));
    }
}
