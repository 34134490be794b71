namespace SwarmOrleans.Control.Objects;

/// <summary>Lists of names in messages.</summary>
internal static class NameLists
{
    private const int MaxNames = 5;

    /// <summary>The first names, such as "a, b, c, d, e and 2 more". Empty for none.</summary>
    public static string Of(IReadOnlyCollection<string> names)
    {
        var shown = string.Join(", ", names.Take(MaxNames));
        return names.Count > MaxNames ? $"{shown} and {names.Count - MaxNames} more" : shown;
    }
}
