using SwarmOrleans.EngineApi.Membership;

namespace SwarmOrleans.Daemon.Standby;

/// <summary>The address flags of <c>docker swarm init</c> or <c>join</c> as typed: each is an address, an interface, or empty for the default.</summary>
internal sealed record AddressRequest(string Listen, string Advertise, string DataPath)
{
    /// <summary>Resolves all addresses. They replace those of swarmd's flags.</summary>
    /// <exception cref="MembershipException">An address is invalid or cannot be detected.</exception>
    public NodeOptions ApplyTo(NodeOptions options, IReadOnlyList<string> managers)
    {
        var listen = AdvertisedAddress.Listen(Listen);
        return options with
        {
            ListenRemoteApi = listen,
            AdvertiseRemoteApi = AdvertisedAddress.Choose(Advertise, listen, managers),
            DataPathAddress = DataPath.Length > 0 ? AdvertisedAddress.DataPath(DataPath) : options.DataPathAddress,
        };
    }
}
