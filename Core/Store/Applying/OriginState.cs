using System.Collections.Immutable;

namespace SwarmOrleans.Store.Applying;

/// <summary>
/// The verdicts of one manager's commands, for deduplication. A new boot supersedes the previous one: the state directory lock keeps them from overlapping.
/// </summary>
internal sealed record OriginState(
    string Boot, ulong Floor, VerdictWindow Verdicts, ImmutableArray<string> EndedBoots)
{
    public static OriginState First(string boot) => new(boot, 1, VerdictWindow.Empty, []);
}
