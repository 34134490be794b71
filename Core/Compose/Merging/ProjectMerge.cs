using SwarmOrleans.Compose.Yaml;

namespace SwarmOrleans.Compose.Merging;

/// <summary>Merges Compose files that are in long syntax. Unlike in stack files, a null variable replaces a value, and ports differ by their target too.</summary>
internal static class ProjectMerge
{
    public static StackMap Files(StackMap first, StackMap second) => (StackMap)Merge([], first, second);

    public static StackMap Services(StackMap first, StackMap second) => (StackMap)Merge(["services", ""], first, second);

    /// <summary>Of the items with the same identity, the last takes the position of the first.</summary>
    public static IEnumerable<StackValue> Unique(string key, IEnumerable<StackValue> items) => items.GroupBy(i => IdentityOf(key, i) ?? (object)i).Select(g => g.Last());

    private static StackValue Merge(string[] path, StackValue first, StackValue second) => (path, first, second) switch
    {
        (_, _, { Tag: not MergeTag.None }) => second,
        (["services", _, "command" or "entrypoint"] or ["services", _, "healthcheck", "test"] or ["services", _, "ulimits", _], _, _) => second,
        ([_, _, .., "environment" or "labels" or "sysctls", _], _, _) => second,
        (_, _, StackScalar { IsNull: true }) => first,
        (["services", _, "logging"], _, _) when first.Child("driver").AsText() is { } old && second.Child("driver").AsText() is { } next && old != next => second,
        (_, StackMap a, StackMap b) => b with
        {
            Entries = [.. a.Entries.Concat(b.Entries).GroupBy(e => e.Key, StringComparer.Ordinal)
                .Select(same => same.Aggregate((x, y) => y with { Value = Merge([.. path, y.Key], x.Value, y.Value) }))],
        },
        (["networks", _, "ipam", "config"], StackList a, StackList b) => b.NewList(
            b.Items.Select(range => a.Items.FirstOrDefault(r => r.Child("subnet").AsText() == range.Child("subnet").AsText()) is { } same ? Merge([], same, range) : range)),
        (_, StackList a, StackList b) => b.NewList(Unique(path[^1], a.Items.Concat(b.Items))),
        _ => second,
    };

    private static string? IdentityOf(string key, StackValue item)
    {
        return key switch
        {
            "ports" => $"{Field("host_ip") ?? "0.0.0.0"}:{Field("published")}:{Field("target")}/{Field("protocol") ?? "tcp"}",
            "volumes" => Field("target"),
            "devices" => Field("target") ?? item.AsText()?.Split(':').Take(2).Last(),
            "secrets" or "configs" => Path.Combine(
                key == "secrets" ? "/run/secrets/" : "/", Field("target") ?? Field("source") ?? item.AsText() ?? ""),
            "env_file" => Field("path"),
            "tmpfs" => item.AsText()?.Split(':')[0],
            _ => item.AsText(),
        };

        string? Field(string name) => item.Child(name).AsText();
    }
}
