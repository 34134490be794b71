namespace SwarmOrleans.Agent.Networks;

/// <summary>Tells over netlink when <see cref="RouterScript.Check"/>, which runs programs, is not needed.</summary>
internal static class RouterProbe
{
    /// <summary>A number that changes with every change of the host's firewall rules.</summary>
    /// <returns>Null if a part of the router is missing, or if changes cannot be seen.</returns>
    public static async Task<uint?> ReadVersionAsync(RouterSelf self)
    {
        uint? version = null;
        await BlockingCall.RunAsync(() => version = ReadVersion(self.IsEncrypting ? "vx1" : "vx0"));
        return version;
    }

    private static uint? ReadVersion(string tunnel)
    {
        using var router = NetworkNamespace.TryOpen(HostNames.RouterPath);
        if (router is null || UsesLegacyIptables())
        {
            return null;
        }

        var hasDevices = HasDevice(NetworkNamespace.Host, "so-up") && HasDevice(router, tunnel);
        var isComplete = hasDevices && NftTable.HasChain(router, RouterTables.Name, "own_services");
        return isComplete ? NftTable.ReadGeneration(NetworkNamespace.Host) : null;
    }

    // Its rules are not in nftables.
    private static bool UsesLegacyIptables()
    {
        const string Tables = "/proc/self/net/ip_tables_names";
        return File.Exists(Tables) && File.ReadAllText(Tables).Contains("filter", StringComparison.Ordinal);
    }

    private static bool HasDevice(NetworkNamespace space, string name)
    {
        using var socket = NetlinkSocket.OpenRoute(space);
        return socket.Send(LinkMessages.Get(name) with { ExpectedError = Errno.NoDevice });
    }
}
