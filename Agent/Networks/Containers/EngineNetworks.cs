using System.Collections.Concurrent;
using Docker.DotNet;
using Docker.DotNet.Models;
using SwarmOrleans.Agent.Abstractions;
using SwarmOrleans.Agent.Docker;
using SwarmOrleans.Contracts;
using Network = SwarmOrleans.Contracts.Network;

namespace SwarmOrleans.Agent.Networks;

/// <summary>The engine's copies of the swarm's networks. Each is created for its first container and removed with its last.</summary>
internal sealed class EngineNetworks(DockerClient client, Func<System.Version> api) : IDisposable
{
    private const string Label = CarriedNetworks.Label;

    private static readonly TimeSpan RangeTimeout = TimeSpan.FromSeconds(3);

    // Changes take turns: between the creation of a network and of its container, the network must not be found unused.
    private readonly SemaphoreSlim _turn = new(1);

    // By network id: this node's addresses for standalone containers, and the wait for them.
    private readonly ConcurrentDictionary<string, Subnet> _ranges = [];
    private readonly ConcurrentDictionary<string, TaskCompletionSource> _awaitedRanges = [];

    /// <summary>Null on a node without overlay networking.</summary>
    public OverlayNetworking? Overlay { get; set; }

    /// <summary>Creates the task's missing networks, then its container, and connects it to all of them.</summary>
    /// <param name="task">The task.</param>
    /// <param name="container">Its container's parameters, without networks.</param>
    /// <param name="create">Creates the container unless it exists.</param>
    public async Task CreateAsync(SwarmTask task, CreateContainerParameters container, Func<CreateContainerParameters, Task> create)
    {
        var endpoints = ContainerNetworks.EndpointsOf(task);
        if (task.Networks.All(n => n.Network.IsPredefined()) && task.Networks.Count < 2)
        {
            ContainerNetworks.Apply(container, endpoints, api());
            await create(container);
            return;
        }

        await Task.WhenAll(task.Networks.Select(n => n.Network).Where(n => LocalNetwork.IsOverlay(n) && n.Spec.Attachable).Select(AwaitRangeAsync));
        await InTurnAsync(async () =>
        {
            foreach (var endpoint in endpoints.Where(e => e.Network?.IsPredefined() != true))
            {
                await (endpoint.Network is { } network ? EnsureAsync(network, needsRange: false) : EnsureGatewayBridgeAsync());
            }

            ContainerNetworks.Apply(container, endpoints, api());
            await create(container);
            if (endpoints.Count < 2)
            {
                return;
            }

            var connected = (await client.Containers.InspectContainerAsync(container.Name!)).NetworkSettings?.Networks;
            foreach (var endpoint in endpoints.Skip(1).Where(e => connected?.ContainsKey(e.Name) != true))
            {
                await client.Networks.ConnectNetworkAsync(endpoint.Name, new NetworkConnectParameters { Container = container.Name!, EndpointConfig = endpoint.Settings });
            }
        });
    }

    /// <summary>Sets this node's addresses for standalone containers on the network; null removes them.</summary>
    public void SetRange(Network network, Subnet? range)
    {
        if (range is { } given)
        {
            _ranges[network.Id] = given;
            AwaitedRangeOf(network).TrySetResult();
        }
        else
        {
            _ranges.TryRemove(network.Id, out _);
        }
    }

    /// <summary>Creates the network if it is missing, so that standalone containers can join it.</summary>
    /// <exception cref="TaskException">Containers still use an outdated copy.</exception>
    public Task EnsureAttachableAsync(Network network) => InTurnAsync(() => EnsureAsync(network, needsRange: true));

    /// <summary>After the task's container is gone, removes those of its networks that no other container is on.</summary>
    public async Task RemoveAsync(SwarmTask task)
    {
        foreach (var network in task.Networks.Select(n => n.Network).Where(n => !n.IsPredefined() && !n.Spec.Ingress))
        {
            await InTurnAsync(async () =>
            {
                if (!_ranges.ContainsKey(network.Id)
                    && await client.FindNetworkAsync(network.Spec.Annotations.Name) is { } found
                    && ContainerNetworks.IsCopy(found, network)
                    && (await client.ListContainersOnAsync(found.Name)).TrueForAll(IsGoing)
                    && await client.TryDeleteNetworkAsync(found.ID))
                {
                    _awaitedRanges.TryRemove(network.Id, out _);
                }
            });
        }

        // The removal of a volume may have begun to remove the container, and nothing looks again afterwards.
        bool IsGoing(ContainerListResponse container) =>
            container.TaskId() == task.Id || container.State is "removing" or "dead";
    }

    /// <summary>Removes the copies of all overlay networks.</summary>
    /// <param name="disconnects">Disconnect running containers first.</param>
    /// <returns>The networks that containers still run on.</returns>
    public async Task<List<string>> RemoveOverlaysAsync(bool disconnects)
    {
        var used = new List<string>();
        foreach (var network in (await client.Networks.ListNetworksAsync()).Where(n => n.Driver == HostNames.Driver))
        {
            foreach (var container in disconnects ? (await client.ListContainersOnAsync(network.Name)).Where(c => c.IsActive()) : [])
            {
                await client.Networks.DisconnectNetworkAsync(network.ID, new NetworkDisconnectParameters { Container = container.ID, Force = true });
            }

            if (!await client.TryDeleteNetworkAsync(network.ID))
            {
                used.Add(network.Name);
            }
        }

        // Tasks that only publish ports need the router too.
        return (await client.ListContainersOnAsync(ContainerNetworks.GatewayBridge)).Any(c => c.IsActive() && c.TaskId() is not null) ? [.. used, "ingress"] : used;
    }

    public void Dispose() => _turn.Dispose();

    private async Task InTurnAsync(Func<Task> change)
    {
        await _turn.WaitAsync();
        try
        {
            await change();
        }
        finally
        {
            _turn.Release();
        }
    }

    private TaskCompletionSource AwaitedRangeOf(Network network) => _awaitedRanges.GetOrAdd(network.Id, _ => new(TaskCreationOptions.RunContinuationsAsynchronously));

    // A task can arrive before the range, which the engine accepts only when the network is created. A full network has no range for this node.
    private async Task AwaitRangeAsync(Network network)
    {
        var awaited = AwaitedRangeOf(network);
        await awaited.Task.WithinAsync(RangeTimeout, Overlay!.Time, CancellationToken.None);
        awaited.TrySetResult();
    }

    private async Task EnsureAsync(Network network, bool needsRange)
    {
        var wanted = ContainerNetworks.CopyOf(network, _ranges.TryGetValue(network.Id, out var range) ? range : null);
        var isOverlay = LocalNetwork.IsOverlay(network);
        if (isOverlay && !network.Spec.Internal)
        {
            await EnsureGatewayBridgeAsync();
        }

        // For a node-local driver, the operator's own network of that name is as good.
        if (await client.FindNetworkAsync(wanted.Name) is { } found)
        {
            if (!isOverlay || IsCurrent(found, wanted, needsRange))
            {
                return;
            }

            if (!await client.TryDeleteNetworkAsync(found.ID))
            {
                throw new TaskException($"containers still use an outdated copy of network {found.Name} on this node; it is recreated when they have stopped", isTemporary: true);
            }
        }

        var created = await client.Networks.CreateNetworkAsync(wanted);
        await (isOverlay && network.Spec.Attachable ? client.ReconnectStoppedAsync(wanted.Name, created.ID) : Task.CompletedTask);
    }

    private static bool IsCurrent(NetworkResponse found, NetworksCreateParameters wanted, bool needsRange) => found.Labels is { } labels && labels.TryGetValue(Label, out var id)
        ? id == wanted.Labels![Label] && found.Driver == wanted.Driver && (!needsRange || wanted.IPAM!.Config!.All(w => found.IPAM?.Config?.Any(c => c.IPRange == w.IPRange) == true))
        : throw new TaskException($"the engine already has a local network named {found.Name}; remove it, or give the overlay network another name");

    private async Task EnsureGatewayBridgeAsync()
    {
        if (await client.FindNetworkAsync(ContainerNetworks.GatewayBridge) is not null)
        {
            return;
        }

        try
        {
            await client.Networks.CreateNetworkAsync(ContainerNetworks.GatewayBridgeOf(Overlay!.Link));
        }
        catch (DockerApiException)
        {
            // The engine creates it too, when a standalone container starts.
            if (await client.FindNetworkAsync(ContainerNetworks.GatewayBridge) is null)
            {
                throw;
            }
        }
    }
}
