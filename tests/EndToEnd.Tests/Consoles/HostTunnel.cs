using System.Net;
using System.Net.Sockets;
using SwarmOrleans.Lab.Hosts;

namespace SwarmOrleans.Tests.EndToEnd;

/// <summary>Forwards a port of this machine to a loopback port of a lab's host, as <c>ssh -L</c> does.</summary>
internal sealed class HostTunnel : IDisposable
{
    private readonly TcpListener _listener = new(IPAddress.Loopback, 0);
    private readonly Host _host;
    private readonly int _port;

    public HostTunnel(Host host, int port)
    {
        _host = host;
        _port = port;
        _listener.Start();
        Address = $"http://{_listener.LocalEndpoint}";

        // It ends with an exception once the listener is closed.
        _ = AcceptAsync();
    }

    public string Address { get; }

    public void Dispose() => _listener.Dispose();

    private async Task AcceptAsync()
    {
        while (true)
        {
            _ = ForwardAsync(await _listener.AcceptSocketAsync());
        }
    }

    private async Task ForwardAsync(Socket accepted)
    {
        await using var near = new NetworkStream(accepted, ownsSocket: true);
        using var socket = await _host.CreateSocketAsync();
        await socket.ConnectAsync(IPAddress.Loopback, _port);
        await using var far = new NetworkStream(socket);
        await Task.WhenAny(near.CopyToAsync(far), far.CopyToAsync(near));
    }
}
