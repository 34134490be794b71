using System.Net;
using System.Net.Sockets;
using System.Text;
using SwarmOrleans.Agent.Abstractions;
using SwarmOrleans.Agent.Releases;

namespace SwarmOrleans.Tests.Agent.Releases;

/// <summary>Tells web and FastCGI servers from other programs (REL-20).</summary>
public sealed class BackendProbeTests
{
    [Theory]
    [InlineData("OPTIONS", "HTTP/1.1 405 No\r\n\r\n", "0.0.0.0", true)]
    [InlineData("\u0001\u0009", "\u0001\u000a\0\0\0\0\0\0", "0.0.0.0", true)]
    [InlineData("", "-ERR unknown command\r\n", "0.0.0.0", false)]
    [InlineData("OPTIONS", "HTTP/1.1 200 OK\r\n\r\n", "127.0.0.1", false)]
    public async Task Server_IsKnownByItsAnswer(string question, string answer, string address, bool isBackend)
    {
        using var listener = new TcpListener(IPAddress.Loopback, 0);
        listener.Start();
        using var stop = new CancellationTokenSource();
        var serving = ServeAsync(listener, question, answer, stop.Token);
        var port = ((IPEndPoint)listener.LocalEndpoint).Port;
        var scan = new PortScan(Environment.ProcessId) { Listeners = [$"{address}:{port}"] };

        // The probe's timeout never passes, since the server closes each connection.
        var probe = new BackendProbe(_ => null, new Microsoft.Extensions.Time.Testing.FakeTimeProvider());
        Assert.Equal(isBackend ? [(uint)port] : [], await probe.FindPortsAsync(scan));

        await stop.CancelAsync();
        await Assert.ThrowsAnyAsync<Exception>(() => serving);
    }

    private static async Task ServeAsync(TcpListener listener, string question, string answer, CancellationToken stop)
    {
        while (true)
        {
            using var socket = await listener.AcceptSocketAsync(stop);
            var request = new byte[256];
            var length = await socket.ReceiveAsync(request, stop);
            if (Encoding.ASCII.GetString(request, 0, length).StartsWith(question, StringComparison.Ordinal))
            {
                await socket.SendAsync(Encoding.ASCII.GetBytes(answer), stop);
            }
        }
    }
}
