using Grpc.Core;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.AspNetCore.Server.Kestrel.Https;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using SwarmOrleans.Control.Access;
using SwarmOrleans.Control.Calls;
using SwarmOrleans.EngineApi.Access;
using SwarmOrleans.EngineApi.ClusterVolumes;
using SwarmOrleans.EngineApi.Endpoints;
using SwarmOrleans.EngineApi.Engines;
using SwarmOrleans.EngineApi.Events;
using SwarmOrleans.EngineApi.Http;
using SwarmOrleans.EngineApi.Membership;
using SwarmOrleans.EngineApi.Networks;
using SwarmOrleans.EngineApi.Registries;
using SwarmOrleans.EngineApi.Sockets;

namespace SwarmOrleans.EngineApi;

/// <summary>Serves the swarm part of the Docker Engine API, so that the docker CLI and other clients of it drive the swarm.</summary>
public static class EngineApiServer
{
    private const int Waiting = 4096;

    // Of a long list, one part is sent while the next is written.
    private const int ResponseBuffer = 192 << 10;

    // As in dockerd. Some clients repeat the body in the query, or send all registry credentials in a header.
    private const int MaxRequestHead = 1 << 20;

    /// <summary>Builds the server; it listens when it is started.</summary>
    /// <param name="options">Where and how.</param>
    /// <param name="manager">The control API of this node's manager.</param>
    /// <param name="self">This node.</param>
    /// <param name="membership">Lets this node enter and leave swarms.</param>
    /// <param name="loggers">Logs.</param>
    public static WebApplication Build(EngineApiOptions options, CallInvoker manager, ILocalNode self, IMembership membership, ILoggerFactory loggers)
    {
        var builder = WebApplication.CreateEmptyBuilder(new WebApplicationOptions());
        builder.Services.AddSingleton(loggers);
        builder.Services.AddRoutingCore();
        var swarm = new SwarmClients(manager.ForwardingCaller());
        var engine = options.EngineSocket is { } engineSocket ? new LocalEngine(engineSocket) : null;
        var authentication = new AuthenticationMiddleware(swarm, self, options.Names, options.Time);

        builder.WebHost.UseSockets(o =>
        {
            // Clients of a unix socket are refused when more than these wait.
            o.Backlog = Waiting;
            o.CreateBoundListenSocket = options.BoundSocket is { } bound ? _ => bound : o.CreateBoundListenSocket;

            // Most requests take less time than two changes of the thread, and none of them blocks one.
            o.UnsafePreferInlineScheduling = true;

            // To wait first, and take a buffer then, costs another call of the system for each request; so many clients are never there at once.
            o.WaitForDataBeforeAllocatingBuffer = false;
        });
        builder.WebHost.UseKestrelCore().UseKestrelHttpsConfiguration().ConfigureKestrel(kestrel =>
        {
            kestrel.AddServerHeader = false;
            kestrel.Limits.MaxRequestBodySize = Bodies.Limit;
            kestrel.Limits.MaxRequestLineSize = MaxRequestHead;
            kestrel.Limits.MaxRequestHeadersTotalSize = MaxRequestHead;
            kestrel.Limits.MaxResponseBufferSize = ResponseBuffer;
            foreach (var socket in options.Sockets)
            {
                kestrel.ListenUnixSocket(socket, o =>
                {
                    o.Protocols = HttpProtocols.Http1;
                    o.Use(new HalfClosedClients(options.Time).Serve);
                    if (engine is not null)
                    {
                        o.Use(new UpgradeProxy(engine).Watch);
                    }
                });
            }

            foreach (var address in options.Addresses)
            {
                kestrel.Listen(address, o =>
                {
                    o.Protocols = HttpProtocols.Http1;
                    o.UseHttps(new TlsHandshakeCallbackOptions { OnConnection = connection => authentication.ServerAsync(connection.CancellationToken) });
                });
            }
        });

        var feed = new EventFeed(swarm, self, options.Time, loggers.CreateLogger<EventFeed>());
        builder.Services.AddHostedService(_ => feed);
        var audit = new RequestAudit(new FrontEndAudit(manager, options.Time));
        builder.Services.AddSingleton(audit);
        var app = builder.Build();
        app.Lifetime.ApplicationStopped.Register(() => engine?.Dispose());
        var logger = loggers.CreateLogger(typeof(EngineApiServer));
        app.Use((context, next) => ApiPipeline.RunAsync(context, next, Product.Header, logger));
        app.Use(audit.RunAsync);
        app.Use(authentication.RunAsync);
        app.UseRouting();
        app.Use(RouteAuthorization.RunAsync);
        app.Use((context, next) => self.IsActiveManager || !NeedsManager(context.Request.Path, engine) ? next(context) : throw NotManager.Refusal(self));
        Map(app, options, swarm, feed, new RegistryClient(new RegistryTransport(options.PlainRegistries), options.Time), engine is null ? null : new EngineProxy(engine), self, membership);
        return app;
    }

    // An engine has networks of its own.
    private static bool NeedsManager(string path, LocalEngine? engine) => path.Split('/')[1].ToLowerInvariant() switch
    {
        "swarm" => !MembershipEndpoints.Has(path),
        "nodes" or "services" or "tasks" or "secrets" or "configs" => true,
        "networks" => engine is null,
        _ => false,
    };

    private static void Map(
        WebApplication app,
        EngineApiOptions options,
        SwarmClients swarm,
        EventFeed feed,
        RegistryClient registries,
        EngineProxy? engine,
        ILocalNode self,
        IMembership membership)
    {
        var lookup = new Lookup(swarm);
        var swarms = new SwarmEndpoints(swarm);
        var removals = new PendingRemovals(swarm, options.Time);
        new SystemEndpoints(swarm, swarms, self, engine?.Engine, options.Time).Map(app);
        swarms.Map(app);
        new MembershipEndpoints(swarm, swarms, self, membership, app.Services.GetRequiredService<RequestAudit>()).Map(app);
        new NodeEndpoints(swarm, lookup).Map(app);
        new ServiceEndpoints(swarm, lookup, removals, new ServiceNames(options.Random)).Map(app);
        new TaskEndpoints(swarm, lookup, self).Map(app);
        new LogEndpoints(swarm, lookup).Map(app);
        new SecretEndpoints(swarm, lookup, removals).Map(app);
        new ConfigEndpoints(swarm, lookup, removals).Map(app);
        new NetworkEndpoints(swarm, lookup, removals, self, engine).Map(app);
        new NetworkListEndpoint(swarm, self, engine?.Engine).Map(app);
        new NetworkPruneEndpoint(swarm, self, engine?.Engine, options.Time).Map(app);
        new VolumeEndpoints(swarm, self, engine).Map(app);
        new VolumeListEndpoint(swarm, self, engine?.Engine).Map(app);
        new EventEndpoints(feed, engine?.Engine, options.Time).Map(app);
        var distribution = new DistributionEndpoints(registries);
        distribution.Map(app);
        if (engine is null)
        {
            distribution.MapLogin(app);
            EmptyEndpoints.Map(app);
        }
        else
        {
            new ContainerNetworkEndpoints(engine).Map(app);
        }

        app.For(engine is null ? Operation.Read : Operation.UseEngine).MapFallback("{**path}", context => engine?.ForwardAsync(context) ?? throw ApiException.NotFound("page not found"));
    }
}
