using System.Net.Sockets;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.Agent.Releases;

/// <summary>Passes a manager's page test to this node's proxy, and the result back.</summary>
public sealed class PageTestRelay(string stateDirectory)
{
    /// <summary>Serves the stream <see cref="StreamNames.PageTest"/>.</summary>
    public async Task ServeAsync(NodeStream stream, CancellationToken cancellationToken)
    {
        var request = await stream.ReceiveAsync<PageTestRequest>(cancellationToken);
        await stream.SendAsync(await AskProxyAsync(request, cancellationToken), cancellationToken);
    }

    private async Task<PageTestResult> AskProxyAsync(PageTestRequest request, CancellationToken cancellationToken)
    {
        using var socket = new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
        try
        {
            var address = new UnixDomainSocketEndPoint(ProxyProtocol.TestSocketIn(stateDirectory));
            await socket.ConnectAsync(address, cancellationToken);
            await using var proxy = new NetworkStream(socket);
            await ProxyProtocol.WriteAsync(proxy, request, cancellationToken);
            return await ProxyProtocol.ReadAsync<PageTestResult>(proxy, cancellationToken);
        }
        catch (Exception e) when (e is SocketException or IOException)
        {
            // The proxy does not run, or is being replaced. The manager asks another.
            return new PageTestResult();
        }
    }
}
