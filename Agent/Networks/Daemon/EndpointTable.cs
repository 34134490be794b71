using System.Text.Json;

namespace SwarmOrleans.Agent.Networks;

/// <summary>The driver's endpoints. They are mirrored to a file on tmpfs, from which the next daemon takes over.</summary>
internal sealed class EndpointTable(string path)
{
    private readonly Lock _lock = new();
    private List<DriverEndpoint> _all = File.Exists(path) ? JsonSerializer.Deserialize(File.ReadAllBytes(path), DaemonJson.Default.ListDriverEndpoint)! : [];

    /// <summary>A snapshot, which callers must not change. Reading takes no lock.</summary>
    public List<DriverEndpoint> All => Volatile.Read(ref _all);

    /// <summary>Replaces any endpoint with the same address: after a crash the engine does not delete the earlier one.</summary>
    public void Add(DriverEndpoint endpoint) => Change(all => [.. all.FindAll(e => e.Address != endpoint.Address), endpoint]);

    public void Update(string id, Func<DriverEndpoint, DriverEndpoint> update) => Change(all => all.ConvertAll(e => e.Id == id ? update(e) : e));

    public void Remove(string id) => Change(all => all.FindAll(e => e.Id != id));

    private void Change(Func<List<DriverEndpoint>, List<DriverEndpoint>> change)
    {
        // The file is in memory, and its versions must be written in order.
        lock (_lock)
        {
            Volatile.Write(ref _all, change(_all));
            NetworkFiles.Replace(path, JsonSerializer.SerializeToUtf8Bytes(_all, DaemonJson.Default.ListDriverEndpoint));
        }
    }
}
