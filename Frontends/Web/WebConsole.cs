using System.Net.Security;
using Grpc.Core;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.AspNetCore.Server.Kestrel.Https;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using SwarmOrleans.Control.Access;
using SwarmOrleans.Control.Calls;
using SwarmOrleans.Store;
using SwarmOrleans.Web.Access;
using SwarmOrleans.Web.Actions;
using SwarmOrleans.Web.Charts;
using SwarmOrleans.Web.Live;
using SwarmOrleans.Web.Pages;

namespace SwarmOrleans.Web;

/// <summary>A manager's web console. Pages read the local replica; changes go through the control API.</summary>
public static class WebConsole
{
    // Forms have a few short fields.
    private const int LargestForm = 64 << 10;

    /// <summary>Builds the server; it listens when it is started.</summary>
    /// <param name="options">Where it listens.</param>
    /// <param name="store">The manager's replica.</param>
    /// <param name="manager">The manager's control API.</param>
    /// <param name="grains">The client of the manager's silo; null while that is down.</param>
    /// <param name="time">Clock.</param>
    /// <param name="loggers">Logs.</param>
    public static WebApplication Build(WebConsoleOptions options, ISwarmStore store, CallInvoker manager, Func<IClusterClient?> grains, TimeProvider time, ILoggerFactory loggers)
    {
        var builder = WebApplication.CreateEmptyBuilder(new WebApplicationOptions());
        builder.Services.AddSingleton(loggers);
        builder.Services.AddLogging();
        builder.Services.AddRoutingCore();
        builder.WebHost.UseKestrelCore().UseKestrelHttpsConfiguration().ConfigureKestrel(kestrel =>
        {
            kestrel.AddServerHeader = false;
            kestrel.Limits.MaxRequestBodySize = LargestForm;
            kestrel.Listen(options.Listen, endpoint =>
            {
                // Live pages are WebSockets, which HTTP/2 would only wrap.
                endpoint.Protocols = HttpProtocols.Http1;
                if (options.Certificate is { } certificate)
                {
                    endpoint.UseHttps(new TlsHandshakeCallbackOptions
                    {
                        OnConnection = _ => ValueTask.FromResult(
                            new SslServerAuthenticationOptions { ServerCertificateContext = certificate.Context }),
                    });
                }
            });
        });

        var changes = new SwarmChanges(store);
        builder.Services.AddHostedService(_ => changes);
        var app = builder.Build();
        var clients = new SwarmClients(manager.ForwardingCaller());
        var audit = new FrontEndAudit(manager, time);
        var sessions = new Sessions(store, time);
        var pages = new PageRenderer(
            new PageTable(store, clients, new ChartSource(grains, time), time), app.Services, loggers);
        var live = new LivePages(pages, changes, time, loggers.CreateLogger<LivePages>());
        app.Lifetime.ApplicationStopping.Register(live.Dispose);
        if (options.Certificate is { } reloaded)
        {
            var logger = loggers.CreateLogger<ConsoleCertificate>();
            var timer = time.CreateTimer(
                _ => reloaded.Reload(logger), null, TimeSpan.Zero, ConsoleCertificate.ReloadInterval);
            app.Lifetime.ApplicationStopping.Register(timer.Dispose);
        }

        app.UseRouting();
        app.Use(new AuthenticationMiddleware(new HostNames(options.Certificate), sessions, store, audit).RunAsync);
        app.UseWebSockets();
        AssetEndpoints.Map(app);
        new LoginEndpoints(clients, store, sessions, pages, audit, time, loggers.CreateLogger<LoginEndpoints>())
            .Map(app);
        new ActionEndpoints(clients, store, pages, loggers.CreateLogger<ActionEndpoints>()).Map(app);
        new Stacks.RollbackEndpoints(clients, store, pages, loggers.CreateLogger<Stacks.RollbackEndpoints>()).Map(app);
        new AuditEndpoint(clients, pages).Map(app);
        new LiveEndpoint(live, sessions, store, time).Map(app);
        new Exec.TerminalEndpoints(manager.ForwardingCaller(), sessions, store, pages, time).Map(app);
        new LogEndpoint(clients, sessions, store, changes, time).Map(app);
        new TaskLogs.LogDownload(clients, store, time).Map(app);
        app.For(Operation.ReadStack).MapGet("/{**path}", context => pages.AnswerAsync(context));
        return app;
    }
}
