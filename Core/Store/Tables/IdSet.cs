namespace SwarmOrleans.Store.Tables;

/// <summary>
/// An immutable, ordinally sorted set of ids: a tree with short arrays as leaves. One tree node per id would use more memory than the tasks do, and one array would
/// make each change O(n).
/// </summary>
internal sealed class IdSet
{
    private const int MaxLength = 32;

    private readonly object? _owner;

    // One of the two is there, and never empty.
    private string[]? _ids;
    private IdSet[]? _parts;

    private IdSet(string[]? ids, IdSet[]? parts, object? owner) => (_ids, _parts, Count, _owner) = (ids, parts, CountOf(ids, parts), owner);

    /// <summary>Number of ids.</summary>
    public int Count { get; private set; }

    /// <summary>The first id.</summary>
    public string First => _ids is null ? _parts![0].First : _ids[0];

    /// <summary>A set of these ids, at least one, which are sorted in place; none may be there twice.</summary>
    public static IdSet Of(Span<string> ids)
    {
        ids.Sort(string.CompareOrdinal);
        return OfSorted(ids);
    }

    /// <summary>A set with the id.</summary>
    /// <param name="id">The id.</param>
    /// <param name="owner">As for <see cref="PersistentMap{TValue}.Set"/>.</param>
    public IdSet With(string id, object? owner)
    {
        var (set, next) = Insert(id, owner);
        return next is null ? set : new IdSet(null, [set, next], owner);
    }

    /// <summary>A set without the id; null when nothing is left. For the owner see <see cref="With"/>.</summary>
    public IdSet? Without(string id, object? owner)
    {
        if (_ids is not null)
        {
            var at = PlaceOf(id);
            return at < 0 ? this : _ids.Length == 1 ? null : Become([.. _ids.AsSpan(0, at), .. _ids.AsSpan(at + 1)], null, owner);
        }

        var place = PartOf(id);
        var count = _parts![place].Count;
        return _parts[place].Without(id, owner) is { } part ? Replace(place, part, Count - count + part.Count, owner)
            : _parts.Length == 2 ? _parts[1 - place]
            : Become(null, [.. _parts.AsSpan(0, place), .. _parts.AsSpan(place + 1)], owner);
    }

    public string[] ToArray()
    {
        var ids = new string[Count];
        CopyTo(ids);
        return ids;
    }

    /// <summary>An id of the set that is not <paramref name="id"/>; null when there is none.</summary>
    public string? FirstOther(string id) =>
        First != id ? First
        : _parts is not null ? _parts[0].FirstOther(id) ?? _parts[1].First
        : _ids!.Length > 1 ? _ids[1] : null;

    private static IdSet OfSorted(ReadOnlySpan<string> ids)
    {
        if (ids.Length <= MaxLength)
        {
            return new IdSet(ids.ToArray(), null, null);
        }

        long size = MaxLength;
        while (size * MaxLength < ids.Length)
        {
            size *= MaxLength;
        }

        var parts = new IdSet[(ids.Length + size - 1) / size];
        for (var i = 0; i < parts.Length; i++)
        {
            parts[i] = OfSorted(ids[(int)((long)i * ids.Length / parts.Length)..(int)((i + 1L) * ids.Length / parts.Length)]);
        }

        return new IdSet(null, parts, null);
    }

    private static int CountOf(string[]? ids, IdSet[]? parts) => ids?.Length ?? parts!.Sum(p => p.Count);

    private void CopyTo(Span<string> ids)
    {
        _ids?.CopyTo(ids);
        foreach (var part in _parts ?? [])
        {
            part.CopyTo(ids);
            ids = ids[part.Count..];
        }
    }

    // What has become too long comes back as two.
    private (IdSet Set, IdSet? Next) Insert(string id, object? owner)
    {
        if (_ids is not null)
        {
            var at = ~PlaceOf(id);
            if (at < 0)
            {
                return (this, null);
            }

            string[] ids = [.. _ids.AsSpan(0, at), id, .. _ids.AsSpan(at)];
            return ids.Length <= MaxLength
                ? (Become(ids, null, owner), null)
                : (Become(ids[..(MaxLength / 2)], null, owner), new IdSet(ids[(MaxLength / 2)..], null, owner));
        }

        var place = PartOf(id);
        var count = _parts![place].Count;
        var (part, next) = _parts[place].Insert(id, owner);
        if (next is null)
        {
            return (Replace(place, part, Count - count + part.Count, owner), null);
        }

        IdSet[] parts = [.. _parts.AsSpan(0, place), part, next, .. _parts.AsSpan(place + 1)];
        return parts.Length <= MaxLength
            ? (Become(null, parts, owner), null)
            : (Become(null, parts[..(MaxLength / 2)], owner), new IdSet(null, parts[(MaxLength / 2)..], owner));
    }

    // The part that the id belongs to.
    private int PartOf(string id)
    {
        var (low, high) = (0, _parts!.Length - 1);
        while (low < high)
        {
            var middle = (low + high + 1) / 2;
            (low, high) = string.CompareOrdinal(_parts[middle].First, id) <= 0 ? (middle, high) : (low, middle - 1);
        }

        return low;
    }

    // The id's place, or the complement of where it would be.
    private int PlaceOf(string id) => Array.BinarySearch(_ids!, id, StringComparer.Ordinal);

    private IdSet Replace(int place, IdSet part, int count, object? owner)
    {
        if (owner is null || owner != _owner)
        {
            return new IdSet(null, [.. _parts.AsSpan(0, place), part, .. _parts.AsSpan(place + 1)], owner);
        }

        (_parts![place], Count) = (part, count);
        return this;
    }

    private IdSet Become(string[]? ids, IdSet[]? parts, object? owner)
    {
        if (owner is null || owner != _owner)
        {
            return new IdSet(ids, parts, owner);
        }

        (_ids, _parts, Count) = (ids, parts, CountOf(ids, parts));
        return this;
    }
}
