using System.Security.Authentication;
using Grpc.Core;

namespace SwarmOrleans.Security;

/// <summary>Recognizes a manager that is not of this node's cluster.</summary>
public static class ForeignManager
{
    /// <summary>
    /// Gives up when a node that was told where to join meets managers of another cluster in its first session (CA-3): trying again cannot help, and the
    /// operator has to know. Later failures say nothing of the kind.
    /// </summary>
    /// <param name="failure">Why the session failed.</param>
    /// <param name="joinAddress">Where the node was told to join; empty if it was not.</param>
    /// <param name="hadSession">True when there has been a session since the start.</param>
    /// <exception cref="JoinException">The manager's certificate is not of this cluster.</exception>
    public static void Refuse(Exception failure, string joinAddress, bool hadSession)
    {
        if (joinAddress.Length > 0 && !hadSession && IsUntrusted(failure))
        {
            throw new JoinException(
                $"the manager at {joinAddress} does not belong to the cluster that issued this node's certificate, "
                + "or one of the two clocks is wrong; remove the state directory to join another cluster",
                isFinal: true,
                failure);
        }
    }

    private static bool IsUntrusted(Exception? failure) => failure switch
    {
        null or CertificateTimeException => false,
        AuthenticationException refusal => refusal.InnerException is not CertificateTimeException,
        RpcException rpc => IsUntrusted(rpc.Status.DebugException),
        _ => IsUntrusted(failure.InnerException),
    };
}
