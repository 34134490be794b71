using System.Diagnostics.Metrics;
using OpenTelemetry.Metrics;

namespace SwarmOrleans.ServiceDefaults;

/// <summary>Keeps the series of removed objects from crowding out those of live ones.</summary>
public static class MetricLimits
{
    // OpenTelemetry's default of 2,000 for live series, and the 1,000 ended ones that a LiveMeter allows.
    private const int MaxSeries = 3000;

    // An instrument takes another stream each time that it is published anew.
    private const int MaxStreams = 10_000;

    private static readonly string[] PerSilo =
    [
        "orleans-messaging-pings", "orleans-messaging-sent-messages-size", "orleans-messaging-received-messages-size",
    ];

    /// <summary>Applies the limits to an exporter's provider.</summary>
    public static MeterProviderBuilder LimitSeries(this MeterProviderBuilder builder) =>
        builder.SetMaxMetricStreams(MaxStreams).AddView(ViewOf);

    private static MetricStreamConfiguration? ViewOf(Instrument instrument)
    {
        // Orleans labels these with the other silo's address, which is new after each of its restarts.
        if (PerSilo.Any(prefix => instrument.Name.StartsWith(prefix, StringComparison.Ordinal)))
        {
            return new MetricStreamConfiguration { TagKeys = ["ConnectionDirection", "MessageDirection"] };
        }

        var isOwn = instrument.Meter.Name.StartsWith("SwarmOrleans.", StringComparison.Ordinal);
        return isOwn && instrument.IsObservable ? new MetricStreamConfiguration { CardinalityLimit = MaxSeries } : null;
    }
}
