using SwarmOrleans.Agent.Abstractions;
using SwarmOrleans.Agent.Docker;
using SwarmOrleans.Agent.Networks;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.Agent.Executors;

/// <content>Connects the engine with the node's overlay networking.</content>
public sealed partial class DockerExecutor
{
    private OverlayNetworking? Overlay => _engine.Networks.Overlay;

    /// <summary>Starts overlay networking, if the host allows it. Call it before the first controller is created.</summary>
    /// <param name="overlay">The node's overlay networking.</param>
    /// <param name="tasks">The tasks from before the agent's restart.</param>
    /// <param name="cancellationToken">Cancels the start.</param>
    public async Task UseOverlayAsync(OverlayNetworking overlay, IEnumerable<SwarmTask> tasks, CancellationToken cancellationToken)
    {
        _engine.Networks.Overlay = overlay;
        if (await AwaitOwnContainerAsync(overlay.Time, cancellationToken) is { } self)
        {
            overlay.Daemon = new DaemonSupervisor(new ContainerDaemonLauncher(_engine.Client, self, DaemonLauncher.CommandLineOf(overlay.Files)), overlay.Time);
        }

        overlay.Adopt(tasks);
        await overlay.OfferAsync(cancellationToken);
    }

    /// <summary>Removes the engine's overlay networks, the network daemon and the router, unless they are another agent's.</summary>
    /// <param name="overlay">The node's overlay networking.</param>
    /// <param name="disconnects">Disconnect running containers. Otherwise their networks and the router stay.</param>
    /// <returns>The networks that stay.</returns>
    public async Task<IReadOnlyList<string>> RemoveOverlayAsync(OverlayNetworking overlay, bool disconnects)
    {
        if (!File.Exists(overlay.Files.Snapshot) || !overlay.TryHoldHost())
        {
            return [];
        }

        var used = await Errors.TranslateAsync(() => _engine.Networks.RemoveOverlaysAsync(disconnects));
        await overlay.RemoveAsync(keepsRouter: used.Count > 0);
        return used;
    }

    // An agent in a container needs its engine to start the network daemon.
    private async Task<global::Docker.DotNet.Models.ContainerInspectResponse?> AwaitOwnContainerAsync(
        TimeProvider time, CancellationToken cancellationToken)
    {
        while (true)
        {
            try
            {
                return await OwnContainer.InspectAsync(_engine.Client, cancellationToken);
            }
            catch (TaskException e) when (e.IsTemporary)
            {
                await Task.Delay(TimeSpan.FromSeconds(1), time, cancellationToken);
            }
        }
    }
}
