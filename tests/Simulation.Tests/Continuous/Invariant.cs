using SwarmOrleans.Tests.Simulation.Checkers;

namespace SwarmOrleans.Tests.Simulation.Continuous;

/// <summary>What continuous backups promise.</summary>
public enum Invariant
{
    /// <summary>wal_keep_size is raised while a server streams, and put back afterwards.</summary>
    Setting,

    /// <summary>Received WAL is never overwritten.</summary>
    NoOverwrite,

    /// <summary>A gap, a restore, an undo or another server ends the chain, and a base backup follows.</summary>
    NewChain,

    /// <summary>A replay has exactly the commits that were asked for.</summary>
    ExactReplay,

    /// <summary>A takeover seals the spool durably.</summary>
    Seal,

    /// <summary>WAL leaves a spool only after its upload, and nothing that a listed range needs is missing.</summary>
    Retention,

    /// <summary>The stated loss is never less than the real one, and a minute without a stream is a problem.</summary>
    StatedLoss,

    /// <summary>Trials replay WAL.</summary>
    Trial,
}

internal static class Invariants
{
    public static void Require(this Invariant invariant, bool holds, string violation)
    {
        if (!holds)
        {
            throw new ViolationException(invariant.ToString(), violation);
        }
    }
}
