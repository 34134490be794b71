using System.Net;
using System.Net.Sockets;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.Tests.Unit.Contracts.Sockets;

/// <summary>On loopback. tests/broken-ipv6.sh covers a route that drops packets.</summary>
public sealed class ParallelConnectTests : IDisposable
{
    private readonly Socket _server = new(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);

    public ParallelConnectTests() => _server.Bind(new IPEndPoint(IPAddress.Loopback, 0));

    private static CancellationToken Stop => TestContext.Current.CancellationToken;

    private int Port => ((IPEndPoint)_server.LocalEndPoint!).Port;

    public void Dispose() => _server.Dispose();

    [Theory]
    [InlineData("localhost")]
    [InlineData("127.0.0.1")]
    public async Task ServerWithOnlyIPv4_IsReached(string host)
    {
        _server.Listen();

        using var client = await ParallelConnect.ConnectAsync(new DnsEndPoint(host, Port), Stop);

        Assert.True(client is { Connected: true, NoDelay: true });
    }

    [Theory]
    [InlineData("localhost")]
    [InlineData("127.0.0.1")]
    public async Task ClosedPort_FailsWithTheSocketsError(string host)
    {
        var error = await Assert.ThrowsAsync<SocketException>(
            () => ParallelConnect.ConnectAsync(new DnsEndPoint(host, Port), Stop));

        Assert.Equal(SocketError.ConnectionRefused, error.SocketErrorCode);
    }

    [Fact]
    public async Task AttemptWithoutAnAnswer_CanBeCancelled()
    {
        // Linux drops further connection requests once the backlog is full.
        Assert.SkipUnless(OperatingSystem.IsLinux(), "needs Linux");
        _server.Listen(0);
        using var first = await ParallelConnect.ConnectAsync(_server.LocalEndPoint!, Stop);
        using var cancellation = CancellationTokenSource.CreateLinkedTokenSource(Stop);

        var second = ParallelConnect.ConnectAsync(new DnsEndPoint("127.0.0.1", Port), cancellation.Token);
        await cancellation.CancelAsync();

        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => second);
    }
}
