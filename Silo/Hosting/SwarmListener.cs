using System.Net.Security;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Connections.Features;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.AspNetCore.Server.Kestrel.Core.Features;
using Microsoft.AspNetCore.Server.Kestrel.Https;
using SwarmOrleans.Contracts;
using SwarmOrleans.Raft.Transport;
using SwarmOrleans.Security;
using SwarmOrleans.Silo.Admission;
using SwarmOrleans.Silo.Group;
using SwarmOrleans.Silo.Rpc;

namespace SwarmOrleans.Silo.Hosting;

/// <summary>The remote API's listener: gRPC, Raft, node streams and the traffic between silos behind one mutually authenticated port.</summary>
public static class SwarmListener
{
    // Agents send a heartbeat every five seconds: only who is silent is asked.
    private static readonly TimeSpan PingDelay = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan PingTimeout = TimeSpan.FromSeconds(10);

    /// <summary>Makes an endpoint of Kestrel's the remote API.</summary>
    /// <param name="options">The endpoint.</param>
    /// <param name="security">This node's identity.</param>
    /// <param name="raft">Takes connections of Raft; null to refuse them.</param>
    /// <param name="peers">Knows who may speak Raft, and ends connections of removed nodes; null to let everybody with a certificate.</param>
    /// <param name="silos">Takes connections of silos; null to refuse them.</param>
    /// <param name="streams">Serves node streams; null to refuse them.</param>
    /// <param name="logins">Serves users with a client certificate; null to refuse them.</param>
    /// <param name="admission">Limits concurrent handshakes; null for no limit.</param>
    public static void UseSwarm(
        this ListenOptions options, SecurityConfig security, RaftListener? raft, PeerConnections? peers = null, SiloLink? silos = null,
        Func<Stream, PeerIdentity, CancellationToken, Task>? streams = null, LoginListener? logins = null, ConnectionAdmission? admission = null)
    {
        options.Protocols = HttpProtocols.Http2;

        // A peer whose machine is gone would else hold its session and streams until the system gives its connection up, after a quarter of an hour.
        options.KestrelServerOptions.Limits.Http2.KeepAlivePingDelay = PingDelay;
        options.KestrelServerOptions.Limits.Http2.KeepAlivePingTimeout = PingTimeout;
        SslApplicationProtocol[] protocols =
        [
            .. raft is null ? (SslApplicationProtocol[])[] : [new SslApplicationProtocol(RaftListener.Protocol)],
            .. silos is null ? (SslApplicationProtocol[])[] : [new SslApplicationProtocol(SiloLink.Protocol)],
            .. streams is null ? (SslApplicationProtocol[])[] : [new SslApplicationProtocol(StreamDialer.Protocol)],
            SslApplicationProtocol.Http2,
        ];
        options.Use(RaftListener.IgnoreLateFlush);
        options.Use(next => admission?.BeforeTls(next) ?? next);
        options.UseHttps(new TlsHandshakeCallbackOptions
        {
            OnConnection = hello => logins is not null && hello.ClientHelloInfo.ServerName == LoginConnector.ServerName
                ? logins.HandshakeAsync(hello.Connection, hello.CancellationToken)
                : new(security.ServerOptions(protocols)),
        });
        options.Use(ConnectionAdmission.AfterTls);
        options.Use(next =>
        {
            var nodes = ConnectionTrust.Guard(next, security);
            return connection => IsLogin(connection) ? next(connection) : nodes(connection);
        });
        options.Use(next => connection => Protocol(connection) switch
        {
            _ when IsLogin(connection) => logins!.ServeAsync(connection, next),
            RaftListener.Protocol when raft is not null => ServeRaftAsync(connection, raft, peers),
            SiloLink.Protocol when silos is not null => ServeSiloAsync(connection, silos, peers),
            StreamDialer.Protocol when streams is not null => ServeAsync(connection, c => ServeStreamAsync(c, streams), peers),
            "" => ServeWithoutAlpnAsync(connection, next, peers),
            _ => ServeAsync(connection, next, peers),
        });
    }

    private static bool IsLogin(ConnectionContext connection) => connection.Features.Get<LoginFeature>() is not null;

    private static string Protocol(ConnectionContext connection)
    {
        var protocol = connection.Features.Get<ITlsApplicationProtocolFeature>()?.ApplicationProtocol ?? default;
        return Encoding.ASCII.GetString(protocol.Span);
    }

    private static async Task ServeRaftAsync(ConnectionContext connection, RaftListener raft, PeerConnections? peers)
    {
        // The handshake has verified the certificate; only managers may speak Raft, each for itself.
        if (PeerOf(connection) is not { Role: NodeRole.Manager } peer
            || await RaftHandshake.ReadAsync(connection.Transport.Input, connection.ConnectionClosed) is not { } address
            || peers?.Refuse(peer.NodeId, address) is not null
            || peers?.IsForeign(ServerNameOf(connection)) == true)
        {
            return;
        }

        using (peers?.Track(connection, peer.NodeId, isManagers: true, address))
        {
            await raft.HandleAsync(connection, address);
        }
    }

    private static async Task ServeSiloAsync(ConnectionContext connection, SiloLink silos, PeerConnections? peers)
    {
        if (PeerOf(connection) is not { Role: NodeRole.Manager } peer || peers?.Refuse(peer.NodeId, null) is not null)
        {
            return;
        }

        using (peers?.Track(connection, peer.NodeId, isManagers: true))
        {
            await silos.HandleAsync(connection);
        }
    }

    private static async Task ServeStreamAsync(ConnectionContext connection, Func<Stream, PeerIdentity, CancellationToken, Task> serve)
    {
        if (PeerOf(connection) is { } peer)
        {
            await serve(connection.Features.GetRequiredFeature<ISslStreamFeature>().SslStream, peer, connection.ConnectionClosed);
        }

        // A graceful close would wait for a peer that has stopped reading.
        connection.Abort();
    }

    private static async Task ServeAsync(ConnectionContext connection, ConnectionDelegate next, PeerConnections? peers)
    {
        using (PeerOf(connection) is { } peer ? peers?.Track(connection, peer.NodeId, isManagers: false) : null)
        {
            await next(connection);
        }
    }

    // A Docker engine whose certificate was renewed once dials without ALPN and speaks HTTP/2 all the same.
    private static Task ServeWithoutAlpnAsync(ConnectionContext connection, ConnectionDelegate next, PeerConnections? peers)
    {
        connection.Features.Set<ITlsApplicationProtocolFeature>(new Http2Spoken());
        return ServeAsync(connection, next, peers);
    }

    private static string ServerNameOf(ConnectionContext connection) =>
        connection.Features.GetRequiredFeature<ISslStreamFeature>().SslStream.TargetHostName;

    private static PeerIdentity? PeerOf(ConnectionContext connection) =>
        connection.Features.Get<ITlsConnectionFeature>()?.ClientCertificate is { } certificate ? PeerIdentity.Of(certificate) : null;

    private sealed class Http2Spoken : ITlsApplicationProtocolFeature
    {
        public ReadOnlyMemory<byte> ApplicationProtocol { get; } = "h2"u8.ToArray();
    }
}
