using System.Net;
using Docker.DotNet.Models;
using SwarmOrleans.Agent.Abstractions;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.Agent.Networks;

/// <summary>The overlay networking of one task's container.</summary>
internal sealed class TaskOverlay(LocalTask task, OverlayNetworking overlay)
{
    // The container can write its hosts file.
    private const int MaxHostsFile = 32 << 10;

    /// <summary>Null for a task that has ended or has no overlay network.</summary>
    /// <exception cref="TaskException">One of its networks cannot be used on this node.</exception>
    public static TaskOverlay? Join(SwarmTask task, OverlayNetworking? overlay) => overlay?.Join(task) is { } local ? new TaskOverlay(local, overlay) : null;

    /// <exception cref="TaskException">The task needs overlay networking, which this node lacks.</exception>
    public static void RequireNone(SwarmTask task)
    {
        if (task.Networks.FirstOrDefault(LocalTask.IsOverlay) is { } attachment)
        {
            throw new TaskException($"network {attachment.Network.Spec.Annotations.Name} is an overlay network, and overlay networking is unavailable on this node");
        }
    }

    public Task ReadyAsync(CancellationToken cancellationToken) => overlay.ReadyAsync(task.Id, cancellationToken);

    /// <summary>Completes the networking of the container after its start. One that has exited needs nothing.</summary>
    public async Task AttachAsync(Func<Task<ContainerInspectResponse>> inspect, CancellationToken cancellationToken)
    {
        if (await inspect() is not { State: { Running: true } state, NetworkSettings: { } settings } container)
        {
            return;
        }

        try
        {
            await overlay.AttachAsync(task, state.Pid, settings.SandboxKey, OwnAddress(container), cancellationToken);
        }
        catch (TaskException)
        {
            if ((await inspect()).State?.Running == true)
            {
                throw;
            }
        }
    }

    public void SetRunning(long processId) => overlay.SetRunning(task.Id, processId);

    /// <summary>Where the ingress interface delivers the connections of proxies; null if they do not use it.</summary>
    public IPAddress? ProxyTargetOf(ContainerInspectResponse container)
    {
        var usesInterface = task.Source.Endpoint?.Spec?.RouteTransport == RouteTransport.Overlay;
        return usesInterface && OwnAddress(container) is { } own ? IPAddress.Parse(Subnet.Format(own)) : null;
    }

    public Task DrainAsync(long processId, TimeSpan requestLimit, CancellationToken cancellationToken) =>
        overlay.DrainAsync(task.Id, processId, requestLimit, cancellationToken);

    public void Withdraw() => overlay.Withdraw(task.Id);

    public void Readmit() => overlay.Readmit(task.Id);

    public void Leave() => overlay.Leave(task.Id);

    private static uint? OwnAddress(ContainerInspectResponse container) => ContainerNetworks.OwnAddress(
        ReadHosts(container.HostsPath), [.. container.NetworkSettings?.Networks?.Values.Select(n => n.IPAddress) ?? []]);

    // An agent in a container sees the engine's files through the host's first process.
    private static string ReadHosts(string path)
    {
        try
        {
            using var reader = File.OpenText(File.Exists(path) ? path : $"/proc/1/root{path}");
            var text = new char[MaxHostsFile];
            return new string(text, 0, reader.ReadBlock(text));
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return "";
        }
    }
}
