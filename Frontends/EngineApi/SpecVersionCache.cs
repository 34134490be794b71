using System.Collections.Concurrent;
using Google.Protobuf;
using Grpc.Core;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.EngineApi;

/// <summary>
/// Caches the specs that clients have read. Managers also increment an object's version; that must not cause a version conflict while the spec is unchanged.
/// </summary>
/// <typeparam name="T">The spec.</typeparam>
internal sealed class SpecVersionCache<T>
    where T : class, IMessage
{
    private const int Kept = 1000;
    private const long MaxBytes = 4 << 20;

    private readonly ConcurrentDictionary<(string Id, ulong Version), T> _specs = new();
    private readonly ConcurrentQueue<(string Id, ulong Version, int Bytes)> _order = new();
    private long _bytes;

    private bool IsOverLimit => _order.Count > Kept || Interlocked.Read(ref _bytes) > MaxBytes;

    public void Add(string id, ObjectVersion version, T spec)
    {
        if (_specs.TryAdd((id, version.Index), spec))
        {
            var bytes = spec.CalculateSize();
            Interlocked.Add(ref _bytes, bytes);
            _order.Enqueue((id, version.Index, bytes));
            while (IsOverLimit && _order.TryDequeue(out var oldest))
            {
                _specs.TryRemove((oldest.Id, oldest.Version), out _);
                Interlocked.Add(ref _bytes, -oldest.Bytes);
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
