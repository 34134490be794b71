namespace SwarmOrleans.Compose.Yaml;

/// <summary>A value of a stack file, with its place for messages.</summary>
internal abstract record StackValue(Place Place);

/// <summary>A single value.</summary>
/// <param name="Place">Where it stands.</param>
/// <param name="Text">As written, without quotes.</param>
/// <param name="IsQuoted">Quoted ones are always text; others may be a number, a flag or nothing.</param>
internal sealed record StackScalar(Place Place, string Text, bool IsQuoted) : StackValue(Place)
{
    public bool IsNull => !IsQuoted && Text is "" or "~" or "null" or "Null" or "NULL";
}

/// <summary>A list.</summary>
internal sealed record StackList(Place Place, IReadOnlyList<StackValue> Items) : StackValue(Place);

/// <summary>Keys and values, in the order of the file.</summary>
internal sealed record StackMap(Place Place, IReadOnlyList<StackEntry> Entries) : StackValue(Place)
{
    public StackValue? this[string key] => Entries.FirstOrDefault(e => e.Key == key)?.Value;
}

/// <summary>One key and its value.</summary>
internal sealed record StackEntry(Place Place, string Key, StackValue Value);
