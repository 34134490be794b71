namespace SwarmOrleans.EngineApi.Registries;

/// <summary>Manifests by repository and digest. Registries count each download of one as a pull.</summary>
internal sealed class ManifestCache
{
    private const int MaxBytes = 4 << 20;

    private readonly Dictionary<string, byte[]> _manifests = new(StringComparer.Ordinal);
    private readonly Lock _lock = new();
    private int _bytes;

    public byte[]? Find(string key)
    {
        lock (_lock)
        {
            return _manifests.GetValueOrDefault(key);
        }
    }

    public void Add(string key, byte[] manifest)
    {
        lock (_lock)
        {
            if (_bytes > MaxBytes)
            {
                _manifests.Clear();
                _bytes = 0;
            }

            if (_manifests.TryAdd(key, manifest))
            {
                _bytes += key.Length + manifest.Length;
            }
        }
    }
}
