using System.Text.Json;

namespace SwarmOrleans.Agent.Networks;

/// <summary>Reads the <see cref="DaemonConfig"/> again whenever the agent has replaced its file.</summary>
/// <param name="path">The current configuration.</param>
/// <param name="bootPath">Used while <paramref name="path"/> does not exist.</param>
/// <param name="log">Receives errors.</param>
internal sealed class DaemonConfigReader(string path, string bootPath, Action<string> log)
{
    private Loaded _loaded = new(default, 0, new DaemonConfig());

    /// <summary>The newest configuration that could be read.</summary>
    public DaemonConfig Read()
    {
        var loaded = Volatile.Read(ref _loaded);
        var file = new FileInfo(path) is { Exists: true } current ? current : new FileInfo(bootPath);
        if (!file.Exists || (file.LastWriteTimeUtc == loaded.Written && file.Length == loaded.Length))
        {
            return loaded.Config;
        }

        var config = loaded.Config;
        try
        {
            using var stream = file.OpenRead();
            config = JsonSerializer.Deserialize(stream, DaemonJson.Default.DaemonConfig) ?? config;
        }
        catch (Exception e) when (e is IOException or JsonException)
        {
            log($"cannot read {file.FullName}: {e.Message}");
        }

        Volatile.Write(ref _loaded, new Loaded(file.LastWriteTimeUtc, file.Length, config));
        return config;
    }

    private sealed record Loaded(DateTime Written, long Length, DaemonConfig Config);
}
