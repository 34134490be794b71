using SwarmOrleans.Contracts;

namespace SwarmOrleans.Proxy;

/// <summary>Counts the requests of a route between two reports. Thread-safe.</summary>
internal sealed class RequestCounter(Route route, ulong canaryId)
{
    private readonly Lock _lock = new();
    private RequestCounts? _counts;

    public ulong CanaryId => canaryId;

    /// <summary>True for the first request since the last report.</summary>
    public bool Add(bool isError, TimeSpan latency)
    {
        var bucket = LatencyBuckets.IndexOf(latency);
        lock (_lock)
        {
            _counts ??= new RequestCounts { ServiceId = route.ServiceId, Route = route.Spec.Name, CanaryId = canaryId, LatencyBuckets = { new ulong[LatencyBuckets.Count] } };
            _counts.LatencyBuckets[bucket]++;
            _counts.Errors += isError ? 1UL : 0;
            return ++_counts.Requests == 1;
        }
    }

    /// <summary>Turns a success into an error; false if all have been reported.</summary>
    public bool TryRevokeSuccess()
    {
        lock (_lock)
        {
            if (_counts is null || _counts.Errors == _counts.Requests)
            {
                return false;
            }

            _counts.Errors++;
            return true;
        }
    }

    /// <summary>Call it once after each <see cref="Add"/> that returned true.</summary>
    public RequestCounts Take()
    {
        lock (_lock)
        {
            (var counts, _counts) = (_counts!, null);
            return counts;
        }
    }
}
