using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.Extensions.DependencyInjection;
using SwarmOrleans.Raft.Transport;
using SwarmOrleans.Silo.Admission;
using SwarmOrleans.Silo.Auditing;
using SwarmOrleans.Silo.Features;
using SwarmOrleans.Silo.Group;
using SwarmOrleans.Silo.Maintenance;
using SwarmOrleans.Silo.Rpc;
using SwarmOrleans.Silo.Streams;
using SwarmOrleans.Silo.TaskLogs;
using SwarmOrleans.Silo.Users;

namespace SwarmOrleans.Silo.Hosting;

/// <summary>The web host of a manager: remote API and control socket with the same services.</summary>
internal static class ManagerApi
{
    private const UnixFileMode SocketMode =
        UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.GroupRead | UnixFileMode.GroupWrite;

    private const int StreamWindow = 128 << 10;

    // A full backlog drops connections of other managers too.
    private const int Backlog = 4096;

    /// <summary>Builds the host, which serves every gRPC service that <paramref name="addServices"/> registers.</summary>
    public static WebApplication Build(Action<IServiceCollection> addServices)
    {
        // The empty one: the others look for settings in files, and watch a directory for them.
        var builder = WebApplication.CreateEmptyBuilder(new WebApplicationOptions());
        builder.WebHost.UseKestrelCore().UseKestrelHttpsConfiguration().UseSockets(o => o.Backlog = Backlog);
        builder.WebHost.ConfigureKestrel(SetLimits).ConfigureKestrel(Listen);
        builder.Services.AddSingleton<IMemoryPoolFactory<byte>, SharedMemoryPools>();
        addServices(builder.Services);
        builder.Services.AddSingleton(s => new ConnectionAdmission(s.Store(), s.Time()));
        builder.Services.AddSingleton<StaleReadInterceptor>();
        builder.Services.AddSingleton<CredentialRedactor>();
        builder.Services.AddGrpc(o =>
        {
            o.Interceptors.Add<CallGuard>();
            o.Interceptors.Add<StaleReadInterceptor>();
            o.Interceptors.Add<CredentialRedactor>();
            o.Interceptors.Add<ManagerListInterceptor>();
            o.MaxReceiveMessageSize = 64 << 20;
            o.MaxSendMessageSize = null;
        });

        var app = builder.Build();
        var router = new RpcRouter(app, app.Services.GetServices<RpcRegistration>());
        app.Run(context =>
        {
            // Nothing lives as long as a call: no scope of services need be made for each.
            context.RequestServices = app.Services;
            ConnectionAdmission.ReleaseOnResponse(context);
            return router.RouteAsync(context);
        });
        return app;
    }

    /// <summary>Replaces a socket that a killed process left, and lets the owner and the group use the new one.</summary>
    public static async Task StartAsync(WebApplication api, string controlSocket, CancellationToken cancellationToken)
    {
        Directory.CreateDirectory(Path.GetDirectoryName(Path.GetFullPath(controlSocket))!);
        File.Delete(controlSocket);
        await api.StartAsync(cancellationToken);
        File.SetUnixFileMode(controlSocket, SocketMode);
    }

    private static void SetLimits(KestrelServerOptions kestrel)
    {
        // Reports of many tasks are large, and an agent's streams stay silent for long.
        kestrel.Limits.MaxRequestBodySize = null;
        kestrel.Limits.MinRequestBodyDataRate = null;
        kestrel.Limits.MinResponseDataRate = null;
        kestrel.Limits.Http2.MaxStreamsPerConnection = 1000;

        // An agent has one connection: log streams that wait for slow clients, each with a full window, must leave room for its heartbeats.
        // Twice that much, since what was read of the connection's window is given back only when it comes to half of it.
        kestrel.Limits.Http2.InitialStreamWindowSize = StreamWindow;
        kestrel.Limits.Http2.InitialConnectionWindowSize = 2 * StreamWindow * (LogListener.MaxLogs + 28);
    }

    private static void Listen(KestrelServerOptions kestrel)
    {
        var services = kestrel.ApplicationServices;
        var options = services.Get<ManagerOptions>();
        var store = services.Store();
        var time = services.Time();
        kestrel.Listen(options.ListenRemoteApi, listen => listen.UseSwarm(
            options.Security,
            services.Get<RaftListener>(),
            services.Get<PeerConnections>(),
            services.Get<SiloLink>(),
            new StreamEndpoint(services.Get<NodeStreamBroker>(), store, time).ServeAsync,
            new LoginListener(store, time),
            services.Get<ConnectionAdmission>()));
        kestrel.ListenUnixSocket(options.ControlSocket, UseControlSocket);
    }

    private static void UseControlSocket(ListenOptions options)
    {
        options.Protocols = HttpProtocols.Http2;
        options.Use(next => connection =>
        {
            connection.Items[CallerContext.LocalConnection] = true;
            SshUsers.Identify(connection);
            return next(connection);
        });
    }
}
