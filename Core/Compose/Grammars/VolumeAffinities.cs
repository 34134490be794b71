using SwarmOrleans.Contracts;

namespace SwarmOrleans.Compose.Grammars;

/// <summary>Parses the name of a volume affinity policy.</summary>
internal static class VolumeAffinities
{
    public static VolumeAffinity Parse(string field, string text) => text switch
    {
        "prefer" => VolumeAffinity.Prefer,
        "require" => VolumeAffinity.Require,
        "none" => VolumeAffinity.None,
        "default" => VolumeAffinity.Default,
        _ => throw new InvalidValueException(field, text, "must be prefer, require, none or default"),
    };
}
