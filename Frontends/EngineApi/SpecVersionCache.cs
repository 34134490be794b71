using System.Collections.Concurrent;
using Grpc.Core;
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

    /// <summary>Updates at the current version if the spec is still the one that the client read at <paramref name="given"/>. Otherwise the update conflicts.</summary>
    public Task<TResponse> UpdateAsync<TObject, TResponse>(
        TObject current, ObjectVersion given, Func<TObject, T> specOf, Func<Task<TObject>> read, Func<ObjectVersion, AsyncUnaryCall<TResponse>> update)
        where TObject : IStoreObject =>
        given.Equals(current.Meta.Version) || (_specs.TryGetValue((current.Id, given.Index), out var shown) && shown.Equals(specOf(current)))
            ? SpecUpdates.RetryAsync(current, specOf, read, update)
            : update(given).ResponseAsync;
}
