using SwarmOrleans.Contracts;

namespace SwarmOrleans.Compose.Removing;

/// <summary>What <c>down -v</c> does with one node's copy of a volume.</summary>
/// <param name="Volume">The copy.</param>
/// <param name="Fate">The decision.</param>
/// <param name="Reason">Why it stays; empty if it is removed.</param>
internal sealed record VolumeVerdict(LocalVolume Volume, VolumeFate Fate, string Reason = "");

internal enum VolumeFate
{
    Remove,

    /// <summary>It is not the project's to remove.</summary>
    Keep,

    /// <summary>It holds the data of a bind mount.</summary>
    KeepDirectory,

    /// <summary>It may have to go, and its node did not answer.</summary>
    Unknown,
}
