namespace SwarmOrleans.Agent.Networks;

/// <summary>The veth pairs of the driver's endpoints.</summary>
internal interface IEndpointLinks
{
    /// <summary>The container's end stays in the host's namespace, from where the engine moves it.</summary>
    /// <exception cref="NetworkException">The kernel refused.</exception>
    Task CreateAsync(RouterLink link);

    /// <summary>Begins to delete the pair with that device in the host's namespace, if there is one.</summary>
    void Delete(string device);
}

/// <summary>Creates and deletes the pairs over netlink.</summary>
/// <param name="shell">Creates the router's namespace, for a container that starts before the agent.</param>
/// <param name="log">Gets the error of a deletion.</param>
internal sealed class EndpointLinks(IShell shell, Action<string> log) : IEndpointLinks
{
    public async Task CreateAsync(RouterLink link)
    {
        using var router = NetworkNamespace.TryOpen(HostNames.RouterPath) ?? await CreateRouterAsync();
        await BlockingCall.RunAsync(() => link.Create(router, NetworkNamespace.Host));
    }

    // The device is gone at once, but the call returns only after an RCU barrier, which would delay every stop.
    public void Delete(string device) => _ = BlockingCall.RunAsync(() =>
    {
        try
        {
            using var socket = NetlinkSocket.OpenRoute(NetworkNamespace.Host);
            socket.Send(LinkMessages.Delete(device));
        }
        catch (NetworkException e)
        {
            log(e.Message);
        }
    });

    private async Task<NetworkNamespace> CreateRouterAsync()
    {
        await shell.RunAsync(EndpointScripts.EnsureRouter, CancellationToken.None);
        return NetworkNamespace.Open(HostNames.RouterPath);
    }
}
