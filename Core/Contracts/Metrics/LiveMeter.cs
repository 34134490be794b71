using System.Diagnostics.Metrics;

namespace SwarmOrleans.Contracts;

/// <summary>
/// Observable instruments whose labels name objects that come and go. OpenTelemetry counts every series that an
/// instrument has ever had against its cardinality limit, so one with too many ended series is published anew.
/// </summary>
/// <param name="meterName">The name of their meter.</param>
public sealed class LiveMeter(string meterName) : IDisposable
{
    // Exporters add this many to their cardinality limit.
    private const int MaxEndedSeries = 1000;

    private readonly List<Meter> _meters = [];
    private readonly Lock _lock = new();

    /// <summary>Publishes a gauge with the series that <paramref name="observe"/> returns.</summary>
    public void AddGauge<T>(string name, Func<IEnumerable<Measurement<T>>> observe, string unit, string description)
        where T : struct =>
        Publish(observe, (meter, callback) => meter.CreateObservableGauge(name, callback, unit, description));

    /// <summary>Publishes a counter with the totals that <paramref name="observe"/> returns.</summary>
    public void AddCounter<T>(string name, Func<IEnumerable<Measurement<T>>> observe, string unit, string description)
        where T : struct =>
        Publish(observe, (meter, callback) => meter.CreateObservableCounter(name, callback, unit, description));

    /// <inheritdoc />
    public void Dispose()
    {
        lock (_lock)
        {
            foreach (var meter in _meters)
            {
                meter.Dispose();
            }

            _meters.Clear();
        }
    }

    private void Publish<T>(
        Func<IEnumerable<Measurement<T>>> observe, Action<Meter, Func<IEnumerable<Measurement<T>>>> create)
        where T : struct
    {
        var meter = new Meter(meterName);
        var seen = new HashSet<string>();
        lock (_lock)
        {
            _meters.Add(meter);
            create(meter, Collect);
        }

        List<Measurement<T>> Collect()
        {
            var live = observe().ToList();
            lock (_lock)
            {
                seen.UnionWith(live.Select(measurement => string.Join('\n', measurement.Tags.ToArray())));
                if (seen.Count - live.Count <= MaxEndedSeries)
                {
                    return live;
                }

                if (_meters.Remove(meter))
                {
                    meter.Dispose();
                    Publish(observe, create);
                }

                // The successor reports them, in this collection or the next.
                return [];
            }
        }
    }
}
