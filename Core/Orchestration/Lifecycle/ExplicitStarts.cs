using SwarmOrleans.Contracts;

namespace SwarmOrleans.Orchestration.Lifecycle;

/// <summary>A service with an explicit start has no replica. Each of its runs is a one-off task. Pure.</summary>
public static class ExplicitStarts
{
    public const string Label = SettingLabels.Prefix + "explicit-start";

    public static bool HasLabel(ServiceSpec spec) => spec.Annotations?.Labels.GetValueOrDefault(Label) == "true";

    /// <summary>False for one that already ran steadily when it got the label.</summary>
    public static bool Applies(ServiceSpec spec) => spec.Replicated is { Replicas: 0 } && HasLabel(spec);

    public static string Describe(ServiceSpec spec) =>
        $"{spec.Annotations.Name} has an explicit start; \"swarmctl run {spec.Annotations.Name}\" runs it once";
}
