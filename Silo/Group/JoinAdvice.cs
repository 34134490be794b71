using System.Net;

namespace SwarmOrleans.Silo.Group;

/// <summary>What an operator is told when a manager cannot join at its address.</summary>
public static class JoinAdvice
{
    internal const string NotConnected =
        "could not connect to prospective new cluster member using its advertised address";

    /// <summary>Machines in separate private networks may have the same address.</summary>
    public static string AddressInUse(string address) => $"another manager has the address {address}; "
        + "pass this machine's public address as --advertise-remote-api";

    /// <summary>Null if the leader's refusal has another cause.</summary>
    internal static string? For(string refusal, IPEndPoint own)
    {
        if (refusal.StartsWith(NotConnected, StringComparison.Ordinal))
        {
            return $"the leader cannot connect to this manager at {own}; open TCP port {own.Port} or, behind NAT, "
                + "forward it, or pass an address that the managers can reach as --advertise-remote-api. "
                + "A worker needs no open TCP port";
        }

        return refusal == AddressInUse(own.ToString()) ? refusal : null;
    }
}
