using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using OpenTelemetry.Exporter;
using OpenTelemetry.Logs;
using OpenTelemetry.Metrics;
using OpenTelemetry.Resources;
using OpenTelemetry.Trace;

namespace SwarmOrleans.ServiceDefaults;

/// <summary>Exports traces, metrics and the timeline through a handler, until it is disposed.</summary>
public sealed class RelayedExport : IDisposable
{
    private readonly ServiceProvider _services;

    /// <summary>The handler gets requests of OTLP over HTTP, whose path is the signal.</summary>
    public RelayedExport(string nodeName, HttpMessageHandler handler)
    {
        var services = new ServiceCollection();
        services.AddLogging().AddOpenTelemetry()
            .ConfigureResource(resource => resource.Clear()
                .AddService($"swarmd-{nodeName}", serviceInstanceId: nodeName)
                .AddEnvironmentVariableDetector())
            .WithMetrics(metrics => metrics.AddRuntimeInstrumentation()
                .AddMeter([.. Telemetry.Meters])
                .LimitSeries()
                .AddOtlpExporter(To("metrics")))
            .WithTracing(traces => traces.AddSource(Telemetry.Product).AddOtlpExporter(To("traces")))
            .WithLogging(logs => logs.AddOtlpExporter(To("logs")), options => options.IncludeFormattedMessage = true);
        _services = services.BuildServiceProvider();
        _ = _services.GetService<MeterProvider>();
        _ = _services.GetService<TracerProvider>();
        TimelineLog.Target = _services.GetRequiredService<ILoggerFactory>().CreateLogger("timeline");

        Action<OtlpExporterOptions> To(string signal) => options =>
        {
            options.Protocol = OtlpExportProtocol.HttpProtobuf;
            options.Endpoint = new Uri($"http://localhost/{signal}");
            options.HttpClientFactory = () => new HttpClient(handler, disposeHandler: false);
        };
    }

    /// <inheritdoc />
    public void Dispose()
    {
        TimelineLog.Target = null;
        _services.Dispose();
    }
}
