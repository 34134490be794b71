using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using SwarmOrleans.Contracts;
using SwarmOrleans.Control;
using SwarmOrleans.Control.Validation;
using SwarmOrleans.Control.Watching;
using SwarmOrleans.Raft.Group;
using SwarmOrleans.Raft.Transport;
using SwarmOrleans.Security;
using SwarmOrleans.Silo.Admission;
using SwarmOrleans.Silo.Auditing;
using SwarmOrleans.Silo.Dispatching;
using SwarmOrleans.Silo.Group;
using SwarmOrleans.Silo.Ingress;
using SwarmOrleans.Silo.Planning;
using SwarmOrleans.Silo.Rpc;
using SwarmOrleans.Silo.Stats;
using SwarmOrleans.Silo.Streams;
using SwarmOrleans.Silo.TaskLogs;
using SwarmOrleans.Store;

namespace SwarmOrleans.Silo.Hosting;

/// <summary>The web host of a manager: remote API and control socket with the same services.</summary>
internal static class ManagerApi
{
    private const UnixFileMode SocketMode =
        UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.GroupRead | UnixFileMode.GroupWrite;

    private const int StreamWindow = 128 << 10;

    // A full backlog drops connections of other managers too.
    private const int Backlog = 4096;

    // Four thousand task states, each with a long error.
    private const int LargestReport = 16 << 20;
    private const int LargestUsageReport = 2 << 20;
    private const int LargestRequest = 64 << 10;

    public static WebApplication Build(
        ManagerOptions options,
        ISwarmStore replica,
        DispatcherCore dispatcher,
        IManagerHealth health,
        RaftListener listener,
        Func<ManagerGroupService> group,
        Func<GroupMembers> members,
        PeerConnections connections,
        PeerChannels peers,
        SiloLink? silos = null,
        HistoryService? history = null,
        Func<Orleans.IGrainFactory?>? grains = null,
        UsageCollector? collector = null,
        ImageServices? images = null)
    {
        var store = new DeployerStore(replica);

        // The empty one: the others look for settings in files, and watch a directory for them.
        var builder = WebApplication.CreateEmptyBuilder(new WebApplicationOptions());
        builder.Services.AddSingleton(options.LoggerFactory);
        var streams = new NodeStreamBroker(store, dispatcher, options.Security, RandomIdSource.Secure, options.TimeProvider);
        var admission = new ConnectionAdmission(store, options.TimeProvider);
        builder.WebHost.UseKestrelCore().UseKestrelHttpsConfiguration().UseSockets(o => o.Backlog = Backlog);
        builder.WebHost.ConfigureKestrel(kestrel =>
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
            kestrel.Listen(options.ListenRemoteApi, o => o.UseSwarm(
                options.Security, listener, connections, silos, new StreamEndpoint(streams, store, options.TimeProvider).ServeAsync, new LoginListener(store, options.TimeProvider), admission));
            kestrel.ListenUnixSocket(options.ControlSocket, UseControlSocket);
        });
        var ids = RandomIdSource.Secure;
        builder.Services.AddSingleton<ISwarmStore>(store);
        builder.Services.AddUsers(options, store, peers);
        builder.Services.AddSingleton(options.Security);
        builder.Services.AddSingleton(dispatcher);
        builder.Services.AddSingleton<Authorization>();
        builder.Services.AddSingleton<CallGuard>();
        builder.Services.AddSingleton<StaleReadInterceptor>();
        builder.Services.AddSingleton<CredentialRedactor>();
        builder.Services.AddSingleton(new Services(store, ids, options.TimeProvider, SupportedFeatures.Require));
        builder.Services.AddSingleton(new StackDeployments(store, ids, options.TimeProvider, SupportedFeatures.Require, options.ResolveImage));
        builder.Services.AddSingleton(new StackRemovals(store));
        builder.Services.AddSingleton(new ServiceRollouts(store, options.TimeProvider));
        builder.Services.AddSingleton(new Tasks(store));
        builder.Services.AddSingleton(new Explanations(store, options.TimeProvider));
        builder.Services.AddSingleton(_ => new ServicePlanner(store, ids, options.TimeProvider, SupportedFeatures.Require));
        builder.Services.AddSingleton(new Nodes(store, health, options.TimeProvider));
        builder.Services.AddSingleton(new Clusters(store, options.TimeProvider, new CfsslClient(options.Security, options.TimeProvider)));
        builder.Services.AddSingleton(new Networks(store, ids));
        builder.Services.AddSingleton(new NetworkAttachments(store, ids, options.TimeProvider));
        builder.Services.AddSingleton(new Secrets(store, ids));
        builder.Services.AddSingleton(new Configs(store, ids));
        builder.Services.AddSingleton(new Volumes(store, ids));
        builder.Services.AddSingleton(new VolumeAttachmentService(new VolumeDetachments(store, options.TimeProvider)));
        builder.Services.AddSingleton(new Extensions(store, ids));
        builder.Services.AddSingleton(new ExtensionResources(store, ids));
        builder.Services.AddSingleton(new Watches(store));
        builder.Services.AddSingleton(new AccessTokens(store, ids, options.TimeProvider));
        builder.Services.AddSingleton(new NodeCertificateService(store, options.Security, ids, options.TimeProvider));
        builder.Services.AddTransient(_ => group());
        builder.Services.AddTransient(_ => members());
        builder.Services.AddSingleton(new ClusterStatusService(store, peers, options.TimeProvider, group));
        var proxies = new ProxyStatuses(store, streams, options.TimeProvider);
        builder.Services.AddSingleton<IProxyStatuses>(proxies);
        builder.Services.AddSingleton(new IngressService(store, new IngressSettings(store, options.TimeProvider), proxies));
        builder.Services.AddSingleton(new DoctorService(store, peers, dispatcher, new IngressDiagnostics(store, proxies, options.TimeProvider), options));
        builder.Services.AddSingleton<ControlService>();
        builder.Services.AddSingleton<ExplainerService>();
        builder.Services.AddSingleton<StackService>();
        builder.Services.AddSingleton(s => new ProjectDirectoryService(store, s.GetRequiredService<INodeStreams>(), options.TimeProvider));
        builder.Services.AddSingleton<WatchService>();
        builder.Services.AddSingleton<DispatcherService>();
        builder.Services.AddSingleton<CertificateAuthorityService>();
        builder.Services.AddSingleton<ResourceAllocatorService>();
        builder.Services.AddSingleton<HealthService>();
        builder.Services.AddSingleton<AccessService>();
        var usages = new UsageTable(options.TimeProvider);
        builder.Services.AddSingleton(usages);
        builder.Services.AddSingleton(collector ??= new UsageCollector(store, () => null, options.TimeProvider));
        builder.Services.AddSingleton(new UsageService(store, usages, collector, options.Security, peers, options.TimeProvider));
        builder.Services.AddSingleton(_ => history ?? throw new InvalidOperationException("service history is not available on this API"));
        builder.Services.AddTaskLogs(options, store, ids);
        builder.Services.AddLocalVolumes(options, store, streams, ids);
        images?.AddTo(builder.Services, store);

        // A session is authorized once, at its start: its cleanup must not depend on the user's permissions.
        builder.Services.AddExec(replica, streams, grains, options.TimeProvider);
        builder.Services.AddSingleton<LockingService>();
        builder.Services.AddSingleton(new LoginService(new UserLogins(store, options.TimeProvider)));
        builder.Services.AddSingleton(new BackupService(store, options));
        builder.Services.AddGrpc(o =>
        {
            o.Interceptors.Add<CallGuard>();
            o.Interceptors.Add<StaleReadInterceptor>();
            o.Interceptors.Add<CredentialRedactor>();
            o.MaxReceiveMessageSize = 64 << 20;
            o.MaxSendMessageSize = null;
        }).AddServiceOptions<DispatcherService>(o => o.MaxReceiveMessageSize = LargestReport)
            .AddServiceOptions<UsageService>(o => o.MaxReceiveMessageSize = LargestUsageReport)
            .AddServiceOptions<DoctorService>(o => o.MaxReceiveMessageSize = LargestRequest)
            .AddServiceOptions<ResourceAllocatorService>(o => o.MaxReceiveMessageSize = LargestRequest)
            .AddServiceOptions<NodeCertificateService>(o => o.MaxReceiveMessageSize = LargestRequest);

        var app = builder.Build();
        app.Use((context, next) =>
        {
            // Nothing lives as long as a call: no scope of services need be made for each.
            context.RequestServices = app.Services;
            return next(context);
        });
        app.MapGrpcService<ControlService>();
        app.MapGrpcService<VolumeAttachmentService>();
        app.MapGrpcService<ExplainerService>();
        app.MapGrpcService<StackService>();
        app.MapGrpcService<ProjectDirectoryService>();
        app.MapGrpcService<WatchService>();
        app.MapGrpcService<DispatcherService>();
        app.MapGrpcService<ResourceAllocatorService>();
        app.MapGrpcService<CertificateAuthorityService>();
        app.MapGrpcService<NodeCertificateService>();
        app.MapGrpcService<HealthService>();
        app.MapGrpcService<AccessService>();
        app.MapGrpcService<AuditService>();
        app.MapGrpcService<GrantService>();
        app.MapGrpcService<UsageService>();
        app.MapGrpcService<HistoryService>();
        app.MapTaskLogs();
        app.MapGrpcService<LocalVolumeService>();
        app.MapGrpcService<ImageService>();
        app.MapGrpcService<ImageTransferService>();
        app.MapGrpcService<TaskExecService>();
        app.MapGrpcService<LockingService>();
        app.MapGrpcService<LoginService>();
        app.MapGrpcService<BackupService>();
        app.MapGrpcService<IngressService>();
        app.MapGrpcService<ManagerGroupService>();
        app.MapGrpcService<RaftMembershipService>();
        app.MapGrpcService<ClusterStatusService>();
        app.MapGrpcService<DoctorService>();
        return app;
    }

    /// <summary>Removes a socket that a killed process left, and makes the directory.</summary>
    public static void PrepareSocket(string path)
    {
        Directory.CreateDirectory(Path.GetDirectoryName(Path.GetFullPath(path))!);
        File.Delete(path);
    }

    /// <summary>Lets the owner and the group use the socket.</summary>
    public static void ProtectSocket(string path) => File.SetUnixFileMode(path, SocketMode);

    private static void UseControlSocket(ListenOptions options)
    {
        options.Protocols = HttpProtocols.Http2;
        options.Use(next => connection =>
        {
            connection.Items[CallerContext.LocalConnection] = true;
            return next(connection);
        });
    }
}
