namespace SwarmOrleans.Store.Tables;

/// <summary>The ids under one key of an index: a bare string when there is one, else a set.</summary>
internal static class IdGroup
{
    /// <summary>The group of these ids, which differ; they are sorted in place.</summary>
    public static object Of(Span<string> ids) => ids.Length == 1 ? ids[0] : IdSet.Of(ids);

    public static object With(object? group, string id, object owner) => group switch
    {
        null => id,
        string one => one == id ? one : IdSet.Of([one, id]),
        _ => ((IdSet)group).With(id, owner),
    };

    /// <summary>The group without the id; null when nothing is left.</summary>
    public static object? Without(object group, string id, object owner)
    {
        if (group is string one)
        {
            return one == id ? null : one;
        }

        var rest = ((IdSet)group).Without(id, owner);
        return rest is { Count: 1 } ? rest.First : rest;
    }

    public static string First(object group) => group as string ?? ((IdSet)group).First;

    /// <summary>An id of the group that is not <paramref name="id"/>; null when there is none.</summary>
    public static string? FirstOther(object group, string id) => group is string one ? one == id ? null : one : ((IdSet)group).FirstOther(id);

    public static string[] ToArray(object? group) => group switch
    {
        null => [],
        string one => [one],
        _ => ((IdSet)group).ToArray(),
    };
}
