using System.Collections.Concurrent;

namespace SwarmOrleans.Silo.Images;

/// <summary>The blobs whose digest was checked in the last minutes, so that many pulls of an image read it for that purpose once.</summary>
internal sealed class VerifiedBlobs(TimeProvider time)
{
    public static readonly TimeSpan Lifetime = TimeSpan.FromMinutes(10);

    private readonly ConcurrentDictionary<string, (DateTime Modified, long At)> _checks = new(StringComparer.Ordinal);

    public void Add(string digest, DateTime modified) => _checks[digest] = (modified, time.GetTimestamp());

    /// <summary>False too if the file has been modified since.</summary>
    public bool Contains(string digest, DateTime modified) => _checks.TryGetValue(digest, out var check) && check.Modified == modified && time.GetElapsedTime(check.At) < Lifetime;

    public void RemoveExpired()
    {
        foreach (var check in _checks.Where(check => time.GetElapsedTime(check.Value.At) >= Lifetime))
        {
            _checks.TryRemove(check);
        }
    }
}
