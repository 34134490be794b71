using System.Collections.Concurrent;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.Csi;

/// <summary>Finds plugins by name: the configured sockets first, then the engine's managed plugins (CSI-8).</summary>
public sealed class CsiPlugins(IReadOnlyList<CsiEndpoint> configured, TimeProvider time) : ICsiPlugins, IDisposable
{
    private readonly ConcurrentDictionary<CsiEndpoint, CsiConnection> _connections = new();

    /// <summary>Lists the managed plugins. Set once the engine is connected, which may be after the manager has started.</summary>
    public Func<CancellationToken, Task<IReadOnlyList<CsiEndpoint>>>? ListManaged { get; set; }

    /// <inheritdoc />
    public async Task<IReadOnlyList<NodeCSIInfo>> DescribeAsync(CancellationToken cancellationToken)
    {
        var managed = (await ManagedAsync(cancellationToken)).Where(e => Named(configured, e.Name) is null).OrderBy(e => e.Name, StringComparer.Ordinal);
        var infos = await Task.WhenAll(configured.Concat(managed).Select(e => new CsiNode(Connect(e)).DescribeAsync(cancellationToken)));
        return [.. infos.OfType<NodeCSIInfo>()];
    }

    /// <inheritdoc />
    public async Task<ICsiController> ControllerAsync(string name, CancellationToken cancellationToken) =>
        await CsiController.ConnectAsync(await FindAsync(name, "the leader", cancellationToken), cancellationToken);

    /// <inheritdoc />
    public async Task<ICsiNode> NodeAsync(string name, CancellationToken cancellationToken) => new CsiNode(await FindAsync(name, "this node", cancellationToken));

    /// <inheritdoc />
    public void Dispose()
    {
        foreach (var connection in _connections.Values)
        {
            connection.Dispose();
        }
    }

    private static CsiEndpoint? Named(IEnumerable<CsiEndpoint> endpoints, string name) => endpoints.FirstOrDefault(e => VolumePublications.IsSamePlugin(e.Name, name));

    private async Task<CsiConnection> FindAsync(string name, string node, CancellationToken cancellationToken) => Connect(
        Named(configured, name) ?? Named(await ManagedAsync(cancellationToken), name)
        ?? throw new CsiException($"CSI plugin {name} not found on {node}; enable it with docker plugin, or pass --csi-plugin to swarmd"));

    private async Task<IReadOnlyList<CsiEndpoint>> ManagedAsync(CancellationToken cancellationToken) => ListManaged is { } list ? await list(cancellationToken) : [];

    private CsiConnection Connect(CsiEndpoint endpoint) => _connections.GetOrAdd(endpoint, e => new CsiConnection(e, time));
}
