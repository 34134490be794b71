namespace SwarmOrleans.Compose.Yaml;

/// <summary>A value of a stack file, with its source location.</summary>
internal abstract record StackValue(SourceLocation Location)
{
    public MergeTag Tag { get; init; }
}

/// <summary>How a value is merged with that of an earlier file.</summary>
internal enum MergeTag
{
    /// <summary>By the rule for its key.</summary>
    None,

    /// <summary><c>!reset</c> removes the key.</summary>
    Reset,

    /// <summary><c>!override</c> replaces the whole value.</summary>
    Override,
}

/// <summary>A single value.</summary>
/// <param name="Location">Where it stands.</param>
/// <param name="Text">As written, without quotes.</param>
/// <param name="IsQuoted">Quoted ones are always text; others may be a number, a flag or nothing.</param>
internal sealed record StackScalar(SourceLocation Location, string Text, bool IsQuoted) : StackValue(Location)
{
    public bool IsNull => !IsQuoted && Text is "" or "~" or "null" or "Null" or "NULL";
}

/// <summary>A list.</summary>
internal sealed record StackList(SourceLocation Location, IReadOnlyList<StackValue> Items) : StackValue(Location);

/// <summary>Keys and values, in the order of the file.</summary>
internal sealed record StackMap(SourceLocation Location, IReadOnlyList<StackEntry> Entries) : StackValue(Location)
{
    public StackValue? this[string key] => Entries.FirstOrDefault(e => e.Key == key)?.Value;
}

/// <summary>One key and its value.</summary>
internal sealed record StackEntry(SourceLocation Location, string Key, StackValue Value);
