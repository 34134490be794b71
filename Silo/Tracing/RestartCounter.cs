using System.Diagnostics.Metrics;
using SwarmOrleans.Contracts;
using SwarmOrleans.Store;

namespace SwarmOrleans.Silo.Tracing;

/// <summary>Counts the tasks that were replaced or restarted in place, for as long as their service exists.</summary>
public sealed class RestartCounter(ISwarmStore store)
{
    private readonly LiveTotals<string> _totals = new(name => store.Current.FindByName<Service>(name) is not null);

    /// <summary>Tasks of a service were restarted.</summary>
    public void Add(Service? service, int tasks)
    {
        if (tasks > 0 && service?.Spec?.Annotations?.Name is { } name)
        {
            _totals.Add(name, tasks);
        }
    }

    /// <summary>Publishes the metric until the result is disposed.</summary>
    public LiveMeter Publish()
    {
        var meter = new LiveMeter(ManagerInstruments.Name);
        meter.AddCounter(
            "swarm.service.restarts",
            Observe,
            "{task}",
            "Restarts in place, and replacements for tasks that exited or lost their node, by service");
        return meter;
    }

    private IEnumerable<Measurement<long>> Observe() => _totals.Read()
        .Select(total => new Measurement<long>(total.Value, new KeyValuePair<string, object?>("Service", total.Key)));
}
