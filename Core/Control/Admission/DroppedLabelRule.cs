using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Objects;
using SwarmOrleans.Control.Problems;
using SwarmOrleans.Control.Proposals;

namespace SwarmOrleans.Control.Admission;

/// <summary>Says when a service leaves its project, and records the way back (ADM-4).</summary>
internal static class DroppedLabelRule
{
    private const string Prefix = $"{StackLabels.Stack}=";

    public static void Apply(Proposal proposal, Admitted admitted)
    {
        foreach (var (stored, next) in proposal.Updated)
        {
            var former = ProblemObjects.StackOf(stored);
            var present = ProblemObjects.StackOf(next);
            var left = LeftStackOf(stored) ?? former;
            next.DroppedLabels.Clear();
            if (left.Length > 0 && left != present)
            {
                next.DroppedLabels.Add(Prefix + left);
            }

            if (former.Length > 0 && former != present)
            {
                admitted.Warnings.Add(
                    $"{next.Spec.Annotations.Name} no longer belongs to stack {former}; "
                    + $"undo that with \"swarmctl {WayBack(next, former)}\"");
            }
        }
    }

    /// <summary>The stack that an update has taken the service out of; null for none.</summary>
    public static string? LeftStackOf(Service service) => service.DroppedLabels
        .FirstOrDefault(label => label.StartsWith(Prefix, StringComparison.Ordinal))?[Prefix.Length..];

    /// <summary>The arguments of <c>swarmctl</c>.</summary>
    public static string WayBack(Service service, string stack) =>
        $"service update {service.Spec.Annotations.Name} --label-add {CommandWords.Quote(Prefix + stack)}";
}
