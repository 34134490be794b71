using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Calls;
using SwarmOrleans.Control.Objects;
using SwarmOrleans.Control.Proposals;
using SwarmOrleans.Control.Routes;
using SwarmOrleans.Control.Secrets;
using SwarmOrleans.Orchestration.Lifecycle;
using SwarmOrleans.Orchestration.Objects;

namespace SwarmOrleans.Control.Admission;

/// <summary>The service labels that app hosts rely on. Compose files can use them too. Pure.</summary>
internal static class AppHostLabels
{
    private const string DefaultBackup = BackupNames.ModeLabel + "-default";

    public static readonly string[] Keys =
        [ReadinessLabel.Key, ExplicitStarts.Label, DefaultBackup, KeyDirectories.Label];

    /// <exception cref="UseCaseException">A label is invalid.</exception>
    public static void Validate(ServiceSpec spec)
    {
        var labels = spec.Annotations.Labels;
        if (labels.ContainsKey(ReadinessLabel.Key) && ReadinessLabel.Of(spec) is null)
        {
            throw UseCaseException.Invalid($"label {ReadinessLabel.Key}: {ReadinessLabel.Rule}");
        }

        KeyDirectories.Validate(spec);
        var isReplicated = spec is { Replicated: not null, Autoscale: null };
        if (labels.ContainsKey(ExplicitStarts.Label) && !(ExplicitStarts.HasLabel(spec) && isReplicated))
        {
            throw UseCaseException.Invalid(
                $"label {ExplicitStarts.Label}: must be true, on a replicated service without autoscaling");
        }
    }

    /// <summary>A new service gets its default mode, and keeps it. Another one keeps the backups that it has.</summary>
    public static void ApplyDefaultBackup(ServiceSpec spec, ServiceSpec? stored)
    {
        var labels = spec.Annotations.Labels;
        if (labels.TryGetValue(DefaultBackup, out var mode)
            && (stored is null || stored.Annotations.Labels.GetValueOrDefault(BackupNames.ModeLabel) == mode))
        {
            labels.TryAdd(BackupNames.ModeLabel, mode);
        }
    }

    /// <summary>Only swarmd's agent carries out a readiness check.</summary>
    public static void WarnOfEngines(Proposal proposal, Admitted admitted)
    {
        if (!proposal.Written.Any(service => service.Next.Spec.Annotations.Labels.ContainsKey(ReadinessLabel.Key)))
        {
            return;
        }

        var engines = proposal.View.All<Node>().Where(node => node.IsEngine()).Select(node => node.DisplayName());
        if (NameLists.Of([.. engines.Order(StringComparer.Ordinal)]) is { Length: > 0 } names)
        {
            admitted.Warnings.Add(
                $"readiness checks are skipped on the stock Docker engines {names}; "
                + "run swarmd there (swarmctl node convert)");
        }
    }
}
