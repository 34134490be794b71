using Docker.DotNet;
using Docker.DotNet.Models;
using Microsoft.Extensions.Logging;
using SwarmOrleans.Agent.Abstractions;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.Agent.Executors;

/// <summary>Connects containers that mount <c>docker.sock</c> to this node's Docker API.</summary>
public sealed partial class ApiSocketMounts
{
    private static readonly TimeSpan RetryInterval = TimeSpan.FromSeconds(1);

    private readonly IContainerOperations _containers;
    private readonly ILogger _logger;
    private IApiSockets? _sockets;

    internal ApiSocketMounts(IContainerOperations containers, ILogger logger) => (_containers, _logger) = (containers, logger);

    /// <summary>
    /// Uses these sockets for new tasks, and remounts them in existing containers: a bind mount refers to the socket file of the previous process, which refuses connections.
    /// </summary>
    public Task AttachAsync(IApiSockets sockets, TimeProvider time, CancellationToken cancellationToken)
    {
        _sockets = sockets;
        var remounting = RemountAllAsync(sockets, time, cancellationToken);
        Attaching = Task.WhenAny(remounting);
        return remounting;
    }

    /// <summary>Completes when the sockets of existing containers are open. None may start before.</summary>
    internal Task Attaching { get; private set; } = Task.CompletedTask;

    private async Task RemountAllAsync(IApiSockets sockets, TimeProvider time, CancellationToken cancellationToken)
    {
        foreach (var container in await ListAsync(time, cancellationToken))
        {
            foreach (var mount in container.Mounts ?? [])
            {
                try
                {
                    await RemountAsync(sockets, container.ID, mount, cancellationToken);
                }
                catch (Exception e) when (e is IOException or UnauthorizedAccessException or DockerApiException or HttpRequestException)
                {
                    LogRemountFailed(mount.Destination, container.Names?.FirstOrDefault()?.TrimStart('/') ?? container.ID, e.Message);
                }
            }
        }
    }

    /// <summary>The task with its mounts of <c>docker.sock</c> redirected, if its spec says so.</summary>
    /// <exception cref="TaskException">The socket cannot be created.</exception>
    internal async Task<SwarmTask> RedirectAsync(SwarmTask task)
    {
        if (!task.Spec.Container.SwarmSocket || _sockets is null)
        {
            return task;
        }

        try
        {
            var redirected = task.Clone();
            foreach (var mount in redirected.Spec.Container.Mounts.Where(DockerSocketMount.Matches))
            {
                mount.Source = await _sockets.OpenTaskSocketAsync(CancellationToken.None);
            }

            return redirected;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw new TaskException($"cannot create the Docker API socket for this task: {e.Message}", inner: e);
        }
    }

    private async Task<IList<ContainerListResponse>> ListAsync(TimeProvider time, CancellationToken cancellationToken)
    {
        for (var isFirst = true; ; isFirst = false)
        {
            try
            {
                return await _containers.ListContainersAsync(new ContainersListParameters { All = true }, cancellationToken);
            }
            catch (Exception e) when (e is IOException or DockerApiException or HttpRequestException or System.Net.Sockets.SocketException)
            {
                if (isFirst)
                {
                    LogListFailed(e.Message);
                }

                await Task.Delay(RetryInterval, time, cancellationToken);
            }
        }
    }

    private async Task RemountAsync(IApiSockets sockets, string container, MountPoint mount, CancellationToken cancellationToken)
    {
        if (Path.GetFileName(mount.Source) == IApiSockets.TaskSocketName)
        {
            await sockets.OpenTaskSocketAsync(cancellationToken);
        }

        if (mount is not { Type: "bind", Source.Length: > 0 } || !sockets.IsListening(mount.Source)
            || (await _containers.InspectContainerAsync(container, cancellationToken)).State is not { Pid: > 0 and var pid })
        {
            return;
        }

        using var mounts = File.OpenHandle($"/proc/{pid}/ns/mnt");
        foreach (var stale in StaleMount.Find(await File.ReadAllTextAsync($"/proc/{pid}/mountinfo", cancellationToken), mount.Source, mount.Destination))
        {
            await MountNamespace.ReplaceAsync(mounts, mount.Source, stale);
        }
    }

    [LoggerMessage(6250, LogLevel.Warning, "cannot reconnect {Target} in container {Container} to the Docker API: {Reason}; restart the container")]
    private partial void LogRemountFailed(string target, string container, string reason);

    [LoggerMessage(6251, LogLevel.Warning, "cannot list the engine's containers, retrying: {Reason}")]
    private partial void LogListFailed(string reason);
}
