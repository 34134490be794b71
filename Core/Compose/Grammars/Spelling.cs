namespace SwarmOrleans.Compose.Grammars;

/// <summary>Suggests corrections for mistyped names.</summary>
internal static class Spelling
{
    /// <summary>The most similar name; null if none is close.</summary>
    public static string? Nearest(string typed, IEnumerable<string> names) =>
        names.MinBy(name => Distance(name, typed)) is { } nearest && Distance(nearest, typed) <= Math.Max(2, typed.Length / 3) ? nearest : null;

    // Levenshtein distance, ignoring case.
    private static int Distance(string left, string right)
    {
        var (a, b) = (left.ToLowerInvariant(), right.ToLowerInvariant());
        var row = Enumerable.Range(0, b.Length + 1).ToArray();
        for (var i = 1; i <= a.Length; i++)
        {
            var diagonal = row[0];
            row[0] = i;
            for (var j = 1; j <= b.Length; j++)
            {
                (diagonal, row[j]) = (row[j], Math.Min(Math.Min(row[j], row[j - 1]) + 1, diagonal + (a[i - 1] == b[j - 1] ? 0 : 1)));
            }
        }

        return row[^1];
    }
}
