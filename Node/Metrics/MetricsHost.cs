using System.Net;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using OpenTelemetry;
using OpenTelemetry.Metrics;
using SwarmOrleans.ServiceDefaults;
using SwarmOrleans.Silo.Tracing;

namespace SwarmOrleans.Daemon.Metrics;

/// <summary>Serves the metrics of the process to Prometheus, at <c>/metrics</c>.</summary>
internal sealed partial class MetricsHost : IAsyncDisposable
{
    // What SwarmKit measures as well has its name too.
    private static readonly (string Own, string SwarmKit)[] Names =
    [
        ("swarm.store.commit.duration", "swarm_raft_transaction_latency_seconds"),
        ("swarm.store.commit.duration", "swarm_store_write_tx_latency_seconds"),
        ("swarm.task.start.duration", "swarm_dispatcher_scheduling_delay_seconds"),
    ];

    private readonly MeterProvider _meters;
    private readonly WebApplication _app;

    private MetricsHost(MeterProvider meters, WebApplication app) => (_meters, _app) = (meters, app);

    /// <summary>Starts the server.</summary>
    /// <exception cref="IOException">The address is in use, or not this machine's.</exception>
    public static async Task<MetricsHost> StartAsync(IPEndPoint address, ILoggerFactory loggers, CancellationToken cancellationToken)
    {
        var meters = CreateMeters();
        var builder = WebApplication.CreateEmptyBuilder(new WebApplicationOptions());
        builder.Services.AddSingleton(loggers);
        builder.WebHost.UseKestrelCore().ConfigureKestrel(kestrel =>
        {
            kestrel.AddServerHeader = false;
            kestrel.Listen(address, o => o.Protocols = HttpProtocols.Http1);
        });
        var app = builder.Build();
        app.Use((context, next) =>
        {
            // In the other format a gauge may not be called total, as some of SwarmKit's are.
            context.Request.Headers.Accept = "text/plain";
            return next(context);
        });
        app.UseOpenTelemetryPrometheusScrapingEndpoint(meters, predicate: null, path: "/metrics", configureBranchedPipeline: null, optionsName: null);
        var host = new MetricsHost(meters, app);
        try
        {
            await app.StartAsync(cancellationToken);
            LogServing(loggers.CreateLogger<MetricsHost>(), address);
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
        await _app.DisposeAsync();
        _meters.Dispose();
    }

    private static MeterProvider CreateMeters()
    {
        var builder = Sdk.CreateMeterProviderBuilder().AddRuntimeInstrumentation().AddMeter([SwarmKitGauges.MeterName, .. Telemetry.Meters]);
        foreach (var name in Names.Select(n => n.Own).Distinct())
        {
            builder.AddView(name, name);
        }

        foreach (var (own, name) in Names)
        {
            builder.AddView(own, new MetricStreamConfiguration { Name = name, TagKeys = [] });
        }

        return builder.LimitSeries().AddPrometheusExporter().Build();
    }

    [LoggerMessage(7030, LogLevel.Information, "metrics are served at http://{Address}/metrics")]
    private static partial void LogServing(ILogger logger, IPEndPoint address);
}
