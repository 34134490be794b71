using System.Net;

namespace SwarmOrleans.Daemon;

/// <summary>This node's own manager, while it runs.</summary>
/// <param name="Socket">Path of its control socket.</param>
/// <param name="Address">host:port at which others dial it.</param>
/// <param name="IsServing">Whether it knows a leader: without one it can serve nobody.</param>
/// <param name="Listens">Its remote API's listen address.</param>
internal sealed record LocalManager(string Socket, string Address, Func<bool> IsServing, IPEndPoint Listens)
{
    /// <summary>host:port for this node's own streams. The advertised address may be behind NAT.</summary>
    public string StreamAddress => (Listens.Address.Equals(IPAddress.Any) || Listens.Address.Equals(IPAddress.IPv6Any) ? new IPEndPoint(IPAddress.Loopback, Listens.Port) : Listens).ToString();
}
