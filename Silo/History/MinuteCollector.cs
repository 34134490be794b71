using SwarmOrleans.Contracts;
using SwarmOrleans.Control.History;
using SwarmOrleans.GrainInterfaces;
using Kind = SwarmOrleans.Contracts.SeriesKey.Types.Kind;

namespace SwarmOrleans.Silo.History;

/// <summary>Sums the samples that pass this manager, until their minute is stored.</summary>
internal sealed class MinuteCollector(TimeProvider time)
{
    // Some 20 MiB. Only a disk that hangs lets them pile up, and then a chart gets a gap.
    private const int MaxRows = 50_000;

    private readonly Lock _lock = new();
    private Dictionary<(Kind Kind, string Id, string Name, long Minute), MinuteUsage> _rows = [];

    public void AddNode(string nodeId, UsagePoint? host, int? diskPermille, IEnumerable<RequestSample> requests)
    {
        var usage = UsageOf(host, requests);
        if (diskPermille is { } permille)
        {
            usage.DiskPermille = Math.Clamp(permille, 0, 1000);
        }

        Add(Kind.Node, nodeId, "", usage);
    }

    /// <summary>A route without requests has a row too, so that only an outage is a gap.</summary>
    public void AddService(Service service, UsagePoint? total, long peakMemory, RequestSample[] requests)
    {
        var usage = UsageOf(total, requests);
        usage.PeakMemoryBytes = Math.Max(usage.PeakMemoryBytes, peakMemory);
        Add(Kind.Service, service.Id, service.Spec.Annotations.Name, usage);
        foreach (var route in service.ActiveSpec().Routes)
        {
            var own = requests.Where(sample => sample.Route == route.Name);
            Add(Kind.Route, service.Id, route.Name, UsageOf(null, own));
        }
    }

    public MinuteBatch Take()
    {
        var batch = new MinuteBatch();
        lock (_lock)
        {
            foreach (var (row, usage) in _rows)
            {
                var key = new SeriesKey { Kind = row.Kind, Id = row.Id, Name = row.Name };
                batch.Rows.Add(new MinuteBatch.Types.Row { Key = key, Usage = usage });
            }

            _rows = [];
        }

        return batch;
    }

    private static MinuteUsage UsageOf(UsagePoint? point, IEnumerable<RequestSample> requests)
    {
        var usage = new MinuteUsage();
        if (point is { } sample)
        {
            usage.Samples = 1;
            usage.MilliCpus = (long)Math.Round(sample.NanoCpus / 1e6);
            usage.PeakMemoryBytes = sample.MemoryBytes;
        }

        foreach (var served in requests)
        {
            var counts = new MinuteUsage { Requests = served.Requests, Errors = served.Errors };
            counts.LatencyBuckets.AddRange(served.LatencyBuckets);
            MinuteSums.Add(usage, counts);
        }

        return usage;
    }

    private void Add(Kind kind, string id, string name, MinuteUsage usage)
    {
        usage.Minute = time.GetUtcNow().ToUnixTimeSeconds() / 60;
        lock (_lock)
        {
            if (_rows.TryGetValue((kind, id, name, usage.Minute), out var sum))
            {
                MinuteSums.Add(sum, usage);
            }
            else if (_rows.Count < MaxRows)
            {
                _rows.Add((kind, id, name, usage.Minute), usage);
            }
        }
    }
}
