namespace SwarmOrleans.Compose.Yaml;

/// <summary>Builds and rewrites trees of values. Rewrites keep merge tags, and skip values of another type: the readers report those.</summary>
internal static class StackValues
{
    /// <summary>The text of a scalar that is not null.</summary>
    public static string? AsText(this StackValue? value) => value is StackScalar { IsNull: false } scalar ? scalar.Text : null;

    public static StackValue? Child(this StackValue? value, string key) => (value as StackMap)?[key];

    public static IReadOnlyList<StackEntry> Children(this StackValue? value) => (value as StackMap)?.Entries ?? [];

    /// <summary>The items of a list; any other value is a list of one.</summary>
    public static IReadOnlyList<StackValue> AsItems(this StackValue? value) => value switch
    {
        null or StackScalar { IsNull: true } => [],
        StackList list => list.Items,
        _ => [value],
    };

    /// <summary>A string, or null, at the location of another value.</summary>
    public static StackScalar NewText(this StackValue origin, string? text) => new(origin.Location, text ?? "null", IsQuoted: text is not null);

    public static StackList NewList(this StackValue origin, IEnumerable<StackValue> items) => new(origin.Location, [.. items]);

    /// <summary>A mapping in which a later value of a key replaces an earlier one. Keys without a value are left out.</summary>
    public static StackMap NewMap(this StackValue origin, params IEnumerable<(string Key, StackValue? Value)> entries) => new(
        origin.Location,
        [.. entries.Where(e => e.Value is not null).GroupBy(e => e.Key, e => e.Value!, StringComparer.Ordinal).Select(g => new StackEntry(g.Last().Location, g.Key, g.Last()))]);

    /// <summary>Sets a key, or removes it if the value is null.</summary>
    public static StackMap With(this StackMap map, string key, StackValue? value) => map with
    {
        Entries = value is null ? [.. map.Entries.Where(e => e.Key != key)]
            : map[key] is null ? [.. map.Entries, new StackEntry(value.Location, key, value)]
            : [.. map.Entries.Select(e => e.Key == key ? e with { Value = value } : e)],
    };

    /// <summary>Rewrites the values at a dotted path, in which <c>*</c> stands for every key or item. Nulls stay.</summary>
    public static StackMap Rewrite(this StackMap map, string path, Func<StackValue, StackValue> rewrite) => (StackMap)Rewrite(map, path.Split('.'), rewrite);

    public static StackValue RewriteScalars(this StackValue value, Func<StackScalar, StackScalar> rewrite) => value switch
    {
        { Tag: MergeTag.Reset } => value,
        StackMap map => map with { Entries = [.. map.Entries.Select(e => e with { Value = e.Value.RewriteScalars(rewrite) })] },
        StackList list => list with { Items = [.. list.Items.Select(i => i.RewriteScalars(rewrite))] },
        _ => rewrite((StackScalar)value),
    };

    /// <summary>Removes the values tagged <c>!reset</c>, and the other tags, once they have been merged.</summary>
    public static T WithoutTags<T>(this T value)
        where T : StackValue => (T)((StackValue)value switch
        {
            StackMap map => new StackMap(map.Location, [.. map.Entries.Where(e => e.Value.Tag != MergeTag.Reset).Select(e => e with { Value = e.Value.WithoutTags() })]),
            StackList list => list.NewList(list.Items.Where(i => i.Tag != MergeTag.Reset).Select(WithoutTags)),
            var scalar => scalar with { Tag = MergeTag.None },
        });

    private static StackValue Rewrite(StackValue value, string[] path, Func<StackValue, StackValue> rewrite) => (value, path) switch
    {
        ({ Tag: MergeTag.Reset } or StackScalar { IsNull: true }, _) => value,
        (_, []) => rewrite(value) with { Tag = value.Tag },
        (StackMap map, [var key, .. var rest]) => map with { Entries = [.. map.Entries.Select(e => key == "*" || key == e.Key ? e with { Value = Rewrite(e.Value, rest, rewrite) } : e)] },
        (StackList list, ["*", .. var rest]) => list with { Items = [.. list.Items.Select(i => Rewrite(i, rest, rewrite))] },
        _ => value,
    };
}
