using PullPolicy = SwarmOrleans.Contracts.ContainerSpec.Types.PullPolicy;

namespace SwarmOrleans.Compose.Grammars;

/// <summary>When a node pulls an image.</summary>
internal static class PullPolicies
{
    public static PullPolicy Parse(string field, string text) => text switch
    {
        "default" => PullPolicy.Default,
        "always" => PullPolicy.Always,
        "missing" or "if_not_present" => PullPolicy.Missing,
        "never" => PullPolicy.Never,
        _ => throw new InvalidValueException(field, text, "must be always, missing, never or default"),
    };
}
