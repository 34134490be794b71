using System.Net;
using System.Net.Sockets;
using Grpc.Core;
using Grpc.Net.Client;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.Security;

/// <summary>A manager of this cluster has completed a mutual TLS handshake.</summary>
/// <param name="Path">host:port that was dialed.</param>
/// <param name="NodeId">From its certificate.</param>
/// <param name="Source">This machine's address on that connection.</param>
/// <param name="Response">Null for a node that was removed.</param>
public sealed record PathProof(string Path, string NodeId, IPAddress Source, ProbePathResponse? Response);

/// <summary>Finds out which manager answers at an address.</summary>
public static class ManagerPathProbe
{
    private static readonly TimeSpan ConnectTimeout = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan CallTimeout = TimeSpan.FromSeconds(10);

    /// <summary>Dials exactly that host:port. Null if no manager of this cluster answers.</summary>
    public static async Task<PathProof?> ProbeAsync(
        this SecurityConfig security, string path, CancellationToken cancellationToken)
    {
        using var timeout = new CancellationTokenSource(ConnectTimeout, security.Time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, cancellationToken);
        try
        {
            await using var stream = await TcpDialer.ConnectAsync(TcpDialer.Parse(path), either.Token);
            return await AskAsync(security, path, stream, cancellationToken);
        }
        catch (Exception e) when (
            e is SocketException or IOException or OperationCanceledException or RpcException or FormatException)
        {
            cancellationToken.ThrowIfCancellationRequested();
            return null;
        }
    }

    private static async Task<PathProof> AskAsync(
        SecurityConfig security, string path, NetworkStream stream, CancellationToken cancellationToken)
    {
        var source = TcpDialer.Unmapped(stream.Socket.LocalEndPoint).Address;
        var request = new ProbePathRequest { DialedAddr = TcpDialer.Unmapped(stream.Socket.RemoteEndPoint).ToString() };
        var nodeId = "";
        using var handler = security.CreateHandler((_, _) => Task.FromResult(stream), (_, id) => nodeId = id);
        using var channel = GrpcChannel.ForAddress($"https://{path}", new GrpcChannelOptions { HttpHandler = handler });
        try
        {
            var deadline = security.Time.GetUtcNow().UtcDateTime + CallTimeout;
            var response = await new PathProbes.PathProbesClient(channel).ProbePathAsync(
                request, deadline: deadline, cancellationToken: cancellationToken);
            return new PathProof(path, nodeId, source, response);
        }
        catch (RpcException e) when (e.StatusCode == StatusCode.PermissionDenied)
        {
            return new PathProof(path, nodeId, source, null);
        }
    }
}
