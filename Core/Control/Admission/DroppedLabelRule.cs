using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Objects;
using SwarmOrleans.Control.Problems;
using SwarmOrleans.Control.Proposals;
using SwarmOrleans.Orchestration.Volumes;

namespace SwarmOrleans.Control.Admission;

/// <summary>Says when a service leaves its project or its volume policy, and records the way back (ADM-4).</summary>
internal static class DroppedLabelRule
{
    private const string AffinityLabel = SettingLabels.Prefix + "volume-affinity";
    private const string Require = AffinityLabel + "=require";

    public static void Apply(Proposal proposal, Admitted admitted)
    {
        foreach (var (stored, next) in proposal.Updated)
        {
            var present = ProtectionsOf(proposal, next).ToList();
            var dropped = ProtectionsOf(proposal, stored).Except(present).ToList();
            var remembered = stored.DroppedLabels.Except(present).UnionBy(dropped, l => l == Require).ToList();
            if (!LocalMounts.Any(next.Spec.Task))
            {
                dropped.Remove(Require);
                remembered.Remove(Require);
            }

            if (dropped.Count > 0)
            {
                admitted.Warnings.Add(
                    $"{next.Spec.Annotations.Name} {Describe(dropped)}; "
                    + $"undo that with \"swarmctl {WayBack(next, dropped)}\"");
            }

            // Whoever chooses a policy has seen the warning, and needs no reminder.
            var hasOwnPolicy = next.Spec.Task.Placement is { VolumeAffinity: not VolumeAffinity.Default };
            if (proposal.Client == ClientKind.Native && (hasOwnPolicy || proposal.Deployment is not null))
            {
                remembered.Remove(Require);
            }

            next.DroppedLabels.Clear();
            next.DroppedLabels.AddRange(remembered);
        }
    }

    /// <summary>Continues a sentence about the service.</summary>
    public static string Describe(IEnumerable<string> labels) => string.Join(", and ", labels.Select(EffectOf));

    /// <summary>The arguments of <c>swarmctl</c>.</summary>
    public static string WayBack(Service service, IEnumerable<string> labels) =>
        $"service update {service.Spec.Annotations.Name} "
        + string.Join(' ', labels.Select(label => $"--label-add {CommandWords.Quote(label)}"));

    private static string EffectOf(string label) => label == Require
        ? "no longer has the volume policy \"require\", so it may start empty on another node"
        : $"no longer belongs to stack {label[(StackLabels.Stack.Length + 1)..]}";

    private static IEnumerable<string> ProtectionsOf(Proposal proposal, Service service)
    {
        if (ProblemObjects.StackOf(service) is { Length: > 0 } stack)
        {
            yield return $"{StackLabels.Stack}={stack}";
        }

        var policy = new TaskSpec { Placement = service.Spec.Task.Placement };
        if (VolumeDemand.PolicyOf(policy, proposal.View.Cluster) == VolumeAffinity.Require)
        {
            yield return Require;
        }
    }
}
