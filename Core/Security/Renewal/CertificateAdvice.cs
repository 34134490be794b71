using System.Globalization;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.Security;

/// <summary>Tells the operator why a node cannot use its certificate, and what to do.</summary>
public static class CertificateAdvice
{
    /// <summary>Null while the certificate is valid.</summary>
    public static string? For(NodeIdentity identity, DateTimeOffset now)
    {
        var validity = identity.Validity;
        if (validity.Contains(now))
        {
            return null;
        }

        if (now < validity.Begin)
        {
            return $"this node's certificate is not valid before {Format(validity.Begin)}, and the clock says "
                + $"{Format(now)}. Correct the clock; the node then continues by itself";
        }

        var isManager = identity.Self.Role == NodeRole.Manager;
        var advice = $"this node's certificate expired at {Format(validity.End)}, and the clock says {Format(now)}. "
            + "If the clock is wrong, correct it. Otherwise stop swarmd, run swarmd leave"
            + (isManager ? " --force" : "")
            + ", and join again with the command that swarmctl cluster join-command prints on a manager; then run "
            + (isManager ? "swarmctl node demote and " : "")
            + $"swarmctl node remove {identity.Self.NodeId} there, "
            + "and swarmctl volume claim for each local volume of this node";
        return isManager ? $"{advice}. If no other manager works, restart with --force-new-cluster instead" : advice;
    }

    private static string Format(DateTimeOffset time) =>
        time.UtcDateTime.ToString("yyyy-MM-dd HH:mm 'UTC'", CultureInfo.InvariantCulture);
}
