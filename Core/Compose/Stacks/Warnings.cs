using SwarmOrleans.Compose.Yaml;

namespace SwarmOrleans.Compose.Stacks;

/// <summary>Collects non-fatal problems in stack files.</summary>
internal sealed class Warnings
{
    private readonly SortedSet<string> _ignored = new(StringComparer.Ordinal);
    private readonly OrderedDictionary<string, bool> _notes = new(StringComparer.Ordinal);

    /// <summary>The keys without effect, in order.</summary>
    public IReadOnlyList<string> IgnoredKeys => [.. _ignored];

    /// <summary>Values that mean something else than they seem to, with their places.</summary>
    public IReadOnlyList<string> Notes => [.. _notes.Keys];

    /// <summary>A key has no effect.</summary>
    public void Ignored(string key) => _ignored.Add(key);

    /// <summary>A value may surprise. An alias says it once.</summary>
    public void Note(SourceLocation location, string text) => _notes[$"{location}: {text}"] = true;
}
