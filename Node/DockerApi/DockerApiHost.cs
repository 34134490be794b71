using System.Net.NetworkInformation;
using System.Net.Sockets;
using System.Security.Cryptography;
using Grpc.Core.Interceptors;
using Grpc.Net.Client;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.Logging;
using SwarmOrleans.EngineApi;
using SwarmOrleans.EngineApi.Membership;
using SwarmOrleans.EngineApi.Sockets;

namespace SwarmOrleans.Daemon.DockerApi;

/// <summary>One running Docker API server and its connection to the local manager.</summary>
internal sealed class DockerApiHost : IAsyncDisposable
{
    private readonly GrpcChannel _manager;
    private readonly WebApplication _app;

    private DockerApiHost(GrpcChannel manager, WebApplication app) => (_manager, _app) = (manager, app);

    /// <summary>Starts the server. <paramref name="bound"/> is its only socket, if that is bound already.</summary>
    /// <exception cref="IOException">A socket is in use, or cannot be made.</exception>
    public static async Task<DockerApiHost> StartAsync(
        NodeOptions options, Socket? bound, Action<ApiSocket> setPermissions, LocalNode self, IMembership membership, ILoggerFactory loggers, CancellationToken cancellationToken)
    {
        var sockets = options.DockerApi.Sockets;
        foreach (var socket in bound is null ? sockets : [])
        {
            socket.Prepare();
        }

        var manager = UnixSocketChannel.Open(options.ControlSocket);
        var settings = new EngineApiOptions
        {
            Sockets = [.. sockets.Select(s => s.Path)],
            BoundSocket = bound,
            Addresses = options.DockerApi.Addresses,
            Names = [.. NamesOf(options)],
            EngineSocket = options.DockerApi.EngineSocket,
            PlainRegistries = options.DockerApi.PlainRegistries,
            Random = new Random(RandomNumberGenerator.GetInt32(int.MaxValue)),
        };
        var app = EngineApiServer.Build(settings, manager.Intercept(new InProcessCallInterceptor(self)), self, membership, loggers);
        var host = new DockerApiHost(manager, app);
        try
        {
            await app.StartAsync(cancellationToken);
            foreach (var socket in sockets)
            {
                setPermissions(socket);
            }

            return host;
        }
        catch
        {
            await host.DisposeAsync();
            throw;
        }
    }

    public async ValueTask DisposeAsync()
    {
        // Event and log streams never finish on their own.
        await _app.StopAsync(new CancellationToken(canceled: true));
        await _app.DisposeAsync();
        _manager.Dispose();
    }

    private static IEnumerable<string> NamesOf(NodeOptions options) => new[] { options.Hostname, "localhost" }
        .Concat(options.DockerApi.Names)
        .Concat(NetworkInterface.GetAllNetworkInterfaces().SelectMany(i => i.GetIPProperties().UnicastAddresses)
            .Where(a => a.Address.AddressFamily == AddressFamily.InterNetwork).Select(a => a.Address.ToString()))
        .Where(name => Uri.CheckHostName(name) != UriHostNameType.Unknown)
        .Distinct();
}
