using Google.Protobuf.WellKnownTypes;
using SwarmOrleans.Contracts;
using Type = SwarmOrleans.Contracts.NodeCondition.Types.Type;

namespace SwarmOrleans.Silo.Dispatching;

/// <summary>Decides which conditions of a node to store. Pure.</summary>
internal static class ConditionChanges
{
    public const int MaxConditions = 16;
    public const int MaxSubjectLength = 32;
    public const int MaxMessageLength = 400;

    /// <summary>The conditions to store; null if none has started, ended or changed its severity.</summary>
    public static List<NodeCondition>? Next(
        IReadOnlyList<NodeCondition> stored, IEnumerable<NodeCondition> reported, DateTimeOffset now)
    {
        var next = new List<NodeCondition>();
        foreach (var condition in Clean(reported))
        {
            var known = stored.FirstOrDefault(c => c.Type == condition.Type && c.Subject == condition.Subject);
            if (known is not null && HasSameFlags(known, condition))
            {
                next.Add(known);
            }
            else
            {
                condition.Since = known?.Since ?? Timestamp.FromDateTimeOffset(now);
                next.Add(condition);
            }
        }

        return next.SequenceEqual(stored) ? null : next;
    }

    /// <summary>The conditions of a node that registers. Its next heartbeat corrects them.</summary>
    /// <param name="node">The node, with its new description and its old status.</param>
    /// <param name="engine">Null if its engine responds.</param>
    /// <param name="now">The time.</param>
    public static IReadOnlyList<NodeCondition> AtRegistration(Node node, NodeCondition? engine, DateTimeOffset now)
    {
        IReadOnlyList<NodeCondition> stored = node.Status?.Conditions ?? [];
        var kept = stored.Where(c => c.Type != Type.EngineUnresponsive).ToList();
        if (engine is { Type: Type.EngineUnresponsive })
        {
            kept.Add(stored.FirstOrDefault(c => c.Type == Type.EngineUnresponsive) ?? engine);
        }

        return Next(stored, kept, now) ?? stored;
    }

    private static bool HasSameFlags(NodeCondition known, NodeCondition reported) =>
        known.IsExhausted == reported.IsExhausted
        && known.IsBuildCache == reported.IsBuildCache
        && known.IsStopped == reported.IsStopped;

    // Copies hold no field that this release does not know, and so are bounded.
    private static IEnumerable<NodeCondition> Clean(IEnumerable<NodeCondition> reported) => reported
        .Take(MaxConditions)
        .Select(condition => new NodeCondition
        {
            Type = System.Enum.IsDefined(condition.Type) ? condition.Type : Type.Unknown,
            Subject = Printable(condition.Subject, MaxSubjectLength),
            Message = Printable(condition.Message, MaxMessageLength),
            IsExhausted = condition.IsExhausted,
            IsBuildCache = condition.IsBuildCache,
            IsStopped = condition.IsStopped,
        })
        .DistinctBy(condition => (condition.Type, condition.Subject))
        .OrderBy(condition => condition.Type)
        .ThenBy(condition => condition.Subject, StringComparer.Ordinal);

    public static string Printable(string text, int maxLength) => string.Concat(text
        .EnumerateRunes()
        .Take(maxLength)
        .Select(rune => System.Text.Rune.IsControl(rune) ? " " : rune.ToString()));
}
