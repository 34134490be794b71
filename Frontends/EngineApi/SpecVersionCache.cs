using System.Collections.Concurrent;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.EngineApi;

/// <summary>
/// Caches the specs that clients have read. Managers also increment an object's version; that must not cause a version conflict while the spec is unchanged.
/// </summary>
/// <typeparam name="T">The spec.</typeparam>
internal sealed class SpecVersionCache<T>
    where T : class
{
    private const int Kept = 1000;

    private readonly ConcurrentDictionary<(string Id, ulong Version), T> _specs = new();
    private readonly ConcurrentQueue<(string Id, ulong Version)> _order = new();

    public void Add(string id, ObjectVersion version, T spec)
    {
        if (_specs.TryAdd((id, version.Index), spec))
        {
            _order.Enqueue((id, version.Index));
            while (_order.Count > Kept && _order.TryDequeue(out var oldest))
            {
                _specs.TryRemove(oldest, out _);
            }
        }
    }

    /// <summary>The present version, if the spec is still the one that was read with the given version; else the given one.</summary>
    public ObjectVersion Present(string id, ObjectVersion given, ObjectVersion present, T spec) =>
        given.Index < present.Index && _specs.TryGetValue((id, given.Index), out var shown) && shown.Equals(spec) ? present : given;
}
