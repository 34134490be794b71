using System.IO.Pipelines;
using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using Microsoft.AspNetCore.Connections;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.Raft.Transport;

/// <summary>Dials other members with mutual TLS and the ALPN protocol of Raft.</summary>
/// <param name="own">The endpoint that this member is known by.</param>
/// <param name="options">Made anew for each connection, so that renewed certificates are used; its ALPN list is set here.</param>
public sealed class RaftConnector(EndPoint own, Func<EndPoint, SslClientAuthenticationOptions> options) : IConnectionFactory
{
    /// <summary>Where the member with that endpoint is dialed.</summary>
    public Func<EndPoint, EndPoint> Resolve { get; init; } = member => member;

    /// <inheritdoc />
    public async ValueTask<ConnectionContext> ConnectAsync(EndPoint endpoint, CancellationToken cancellationToken = default)
    {
        var socket = await ParallelConnect.ConnectAsync(Resolve(endpoint), cancellationToken);
        try
        {
            var stream = new SslStream(new NetworkStream(socket, ownsSocket: true));
            var tls = options(endpoint);
            tls.ApplicationProtocols = [new SslApplicationProtocol(RaftListener.Protocol)];
            await stream.AuthenticateAsClientAsync(tls, cancellationToken);
            if (stream.NegotiatedApplicationProtocol != tls.ApplicationProtocols[0])
            {
                await stream.DisposeAsync();
                throw new IOException($"{endpoint} does not support protocol {RaftListener.Protocol}");
            }

            var connection = new StreamConnection(stream, socket);
            await RaftHandshake.WriteAsync(connection.Output, own.ToString()!, cancellationToken);
            return connection;
        }
        catch
        {
            socket.Dispose();
            throw;
        }
    }

    private sealed class StreamConnection : DefaultConnectionContext, IDuplexPipe, IDisposable
    {
        private readonly SslStream _stream;
        private readonly Socket _socket;

        public StreamConnection(SslStream stream, Socket socket)
        {
            (_stream, _socket) = (stream, socket);
            Input = PipeReader.Create(stream, new StreamPipeReaderOptions(leaveOpen: true));
            Output = PipeWriter.Create(stream, new StreamPipeWriterOptions(leaveOpen: true));
            Transport = this;
            LocalEndPoint = socket.LocalEndPoint;
            RemoteEndPoint = socket.RemoteEndPoint;
        }

        public PipeReader Input { get; }

        public PipeWriter Output { get; }

        public override void Abort(ConnectionAbortedException abortReason) => _socket.Dispose();

        public override async ValueTask DisposeAsync()
        {
            await _stream.DisposeAsync();
            _socket.Dispose();
            await base.DisposeAsync();
        }

        public void Dispose()
        {
            _stream.Dispose();
            _socket.Dispose();
        }
    }
}
