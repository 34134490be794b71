namespace SwarmOrleans.Tests.EndToEnd.ComposeDifferential;

/// <summary>A way in which swarmctl differs from Docker Compose on purpose.</summary>
/// <param name="Text">As docs/reference/deployments/compose-differences.md states it.</param>
/// <param name="Explains">Whether a mismatch is this difference.</param>
internal sealed record IntendedDifference(string Text, Func<Mismatch, bool> Explains)
{
    /// <summary>It leaves no mismatch, because the test stops Compose's container again.</summary>
    public static IntendedDifference StaysStopped { get; } = new(
        "A stopped service stays stopped when the engine restarts.",
        _ => false);

    /// <summary>It leaves no mismatch, because the test waits for the command.</summary>
    public static IntendedDifference AwaitsRecovery { get; } = new(
        "After two crashes, `up` can wait three minutes.",
        _ => false);

    /// <summary>It leaves no mismatch, because the test waits until the crash is forgotten.</summary>
    public static IntendedDifference RemovesCrashed { get; } = new(
        "Scaling down prefers a replica that has just crashed.",
        _ => false);

    public static IReadOnlyList<IntendedDifference> All { get; } =
    [
        new("A container that has exited for good is replaced, not started again.", IsReplacedAfterExit),
        new("The default host name survives a new container.", IsHostnameKept),
        new("A migration that has succeeded runs again only when it changes.", IsMigrationSkipped),
        StaysStopped,
        new("A service's name resolves to a virtual IP address.", IsVirtualAddress),
        new("A replica that returns after scaling gets its anonymous volumes back.", AreVolumesReturned),
        AwaitsRecovery,
        RemovesCrashed,
    ];

    private static bool IsReplacedAfterExit(Mismatch mismatch) => mismatch switch
    {
        { Fact.Aspect: Aspect.Container, Compose: Fact.Restarted, Swarm: Fact.New } => mismatch.HasExited,
        { Fact.Aspect: Aspect.Layer, Compose: Fact.Kept, Swarm: Fact.Lost } => mismatch.HasExited,
        { Fact.Aspect: Aspect.Migration } =>
            mismatch.Compose.Replace("the same", "the new", StringComparison.Ordinal) == mismatch.Swarm,
        _ => false,
    };

    private static bool IsHostnameKept(Mismatch mismatch) =>
        mismatch is { Fact.Aspect: Aspect.Hostname, Compose: Fact.New, Swarm: Fact.Kept };

    // Compose starts the same container again only if the migration is unchanged.
    private static bool IsMigrationSkipped(Mismatch mismatch) =>
        mismatch is { Fact.Aspect: Aspect.Migration, Swarm: Fact.Absent }
        && !mismatch.Compose.Contains("the new", StringComparison.Ordinal);

    private static bool AreVolumesReturned(Mismatch mismatch)
    {
        if (mismatch is not { Fact.Aspect: Aspect.Volumes, WasRemoved: true })
        {
            return false;
        }

        var expected = mismatch.Compose.Split("; ");
        var actual = mismatch.Swarm.Split("; ");
        return expected.Length == actual.Length && expected.Zip(actual, HasOnlyOlderMarks).All(isTrue => isTrue);
    }

    // Each is like "/anonymous: 3 4".
    private static bool HasOnlyOlderMarks(string compose, string swarm)
    {
        if (compose.Split(": ") is not [var path and ("/anonymous" or "/image"), var marks])
        {
            return compose == swarm;
        }

        return swarm.StartsWith(path, StringComparison.Ordinal) && swarm.EndsWith(marks, StringComparison.Ordinal);
    }

    private static bool IsVirtualAddress(Mismatch mismatch) =>
        mismatch is { Fact.Aspect: Aspect.Name, Compose: Fact.Unknown, Swarm: Fact.Unreachable };
}
