using SwarmOrleans.Compose.Variables;
using SwarmOrleans.Compose.Yaml;

namespace SwarmOrleans.Compose.Stacks;

/// <summary>Collects non-fatal problems in stack files.</summary>
internal sealed class Warnings
{
    private readonly SortedDictionary<string, SourceLocation> _ignored = new(StringComparer.Ordinal);
    private readonly OrderedDictionary<string, bool> _notes = new(StringComparer.Ordinal);

    /// <summary>The keys without effect, in order.</summary>
    public IReadOnlyList<string> IgnoredKeys => [.. _ignored.Keys];

    /// <summary>The first location of each of these keys.</summary>
    public IReadOnlyDictionary<string, SourceLocation> IgnoredAt => _ignored;

    /// <summary>The unset variables that a Compose project refers to.</summary>
    public HashSet<string> MissingVariables => Variables.Missing;

    /// <summary>Collects the sources of the variables.</summary>
    public VariableScope Variables { get; init; } = new(new VariableSources(_ => null), "");

    /// <summary>Values that mean something else than they seem to, with their places.</summary>
    public IReadOnlyList<string> Notes => [.. _notes.Keys];

    /// <summary>The warning about unset variables, if there are any.</summary>
    public static IEnumerable<string> Unset(IReadOnlyCollection<string> variables) =>
        variables.Count == 0 ? [] : [$"unset variables default to an empty string: {string.Join(", ", variables.Order(StringComparer.Ordinal))}"];

    /// <summary>A key has no effect.</summary>
    public void Ignored(string key, SourceLocation location) => _ignored.TryAdd(key, location);

    /// <summary>A value may surprise. An alias says it once.</summary>
    public void Note(SourceLocation location, string text) => _notes[$"{location}: {text}"] = true;
}
