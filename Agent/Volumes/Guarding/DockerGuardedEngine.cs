using System.Collections.Concurrent;
using System.Net;
using Docker.DotNet;
using Docker.DotNet.Models;
using SwarmOrleans.Agent.Abstractions;
using SwarmOrleans.Agent.Docker;
using SwarmOrleans.Contracts;
using Presence = SwarmOrleans.Contracts.ObservedCopy.Types.Presence;

namespace SwarmOrleans.Agent.Volumes;

/// <summary>The volume guard's view of a Docker engine.</summary>
/// <param name="engine">The engine.</param>
/// <param name="isLocal">Its paths are this machine's.</param>
internal sealed class DockerGuardedEngine(IEngine engine, bool isLocal) : IGuardedEngine
{
    private const string SwarmLabel = "com.docker.swarm.";

    private readonly DockerClient _client = engine.Client;

    // A container's mounts never change.
    private readonly ConcurrentDictionary<string, IReadOnlyList<string>> _writes = new();
    private bool? _seesHost;

    public KeyedGate IdentityGate { get; } = new();

    public StoredGenerations Generations { get; } = new();

    public AsyncSignal ReportRequested { get; } = new();

    public IContainerPrograms Programs { get; } = new DockerContainerPrograms(engine.Client, isLocal);

    public async Task<IReadOnlyList<EngineContainer>> ListContainersAsync(CancellationToken cancellationToken)
    {
        var filter = EngineNetworkCalls.Filter("status", "created", "running", "paused", "restarting");
        var parameters = new ContainersListParameters { All = true, Filters = filter };
        var listed = await Errors.TranslateAsync(
            () => _client.Containers.ListContainersAsync(parameters, cancellationToken));
        var containers = new List<EngineContainer>(listed.Count);
        foreach (var container in listed)
        {
            if (!_writes.TryGetValue(container.ID, out var writes))
            {
                writes = await WritesOfAsync(container, cancellationToken);
                _writes[container.ID] = writes;
            }

            containers.Add(Describe(container, writes));
        }

        foreach (var id in _writes.Keys.Except(listed.Select(container => container.ID)))
        {
            _writes.TryRemove(id, out _);
        }

        return containers;
    }

    public async Task<EngineContainer?> FindContainerAsync(string id, CancellationToken cancellationToken)
    {
        var parameters = new ContainersListParameters { All = true, Filters = EngineNetworkCalls.Filter("id", id) };
        var listed = await Errors.TranslateAsync(
            () => _client.Containers.ListContainersAsync(parameters, cancellationToken));
        return listed is [var found] ? Describe(found, await WritesOfAsync(found, cancellationToken)) : null;
    }

    public async Task<string> GetMemberNodeIdAsync(CancellationToken cancellationToken) =>
        (await engine.GetInfoAsync(cancellationToken)).Swarm?.NodeID ?? "";

    public async Task StopContainerAsync(string id, TimeSpan? grace, CancellationToken cancellationToken)
    {
        var parameters = new ContainerStopParameters { WaitBeforeKillSeconds = (uint?)grace?.TotalSeconds };
        try
        {
            await Errors.TranslateAsync(() => _client.Containers.StopContainerAsync(id, parameters, cancellationToken));
        }
        catch (TaskException e) when (e.InnerException is DockerApiException { StatusCode: HttpStatusCode.NotFound })
        {
            // Removed meanwhile.
        }
    }

    public async Task<ObservedCopy> ObserveAsync(string volume, CancellationToken cancellationToken)
    {
        var (presence, directory) = await LocateAsync(volume, cancellationToken);
        var observed = new ObservedCopy { Volume = volume, Presence = presence };
        try
        {
            observed.Identity = presence == Presence.Present ? IdentityFiles.Read(directory) : null;
            observed.IsUnwritten = presence == Presence.Present && UnwrittenVolumes.IsUnwritten(directory);
        }
        catch (UnauthorizedAccessException)
        {
            observed.Presence = Presence.Inaccessible;
        }
        catch (IOException e)
        {
            throw new TaskException(
                $"cannot read the identity of volume {volume}: {e.Message}", isTemporary: true, inner: e);
        }

        return observed;
    }

    public async Task<ObservedSource?> ObserveSourceAsync(string volume, CancellationToken cancellationToken)
    {
        var path = volume;
        if (!LocalMounts.IsBind(volume))
        {
            path = await InspectAsync(volume, cancellationToken) is { } found ? DeviceOf(found) : "";
        }

        var isVisible = path.Length > 0 && await SeesHostAsync(cancellationToken);
        return isVisible ? await HostSources.Local.ObserveAsync(path, cancellationToken) : null;
    }

    public async Task<string?> LocateFilesAsync(string volume, CancellationToken cancellationToken)
    {
        var path = volume;
        if (!LocalMounts.IsBind(volume))
        {
            var found = await InspectAsync(volume, cancellationToken);
            if (found is null or { Driver: "local", Options: null or { Count: 0 } })
            {
                return Directory.Exists(found?.Mountpoint) ? found.Mountpoint : null;
            }

            path = DeviceOf(found);
        }

        return path.Length > 0 && await SeesHostAsync(cancellationToken) ? HostSources.Local.PathOf(path) : null;
    }

    public async Task<ulong?> HashDataAsync(SwarmTask task, DateTimeOffset? before, CancellationToken cancellationToken)
    {
        try
        {
            var roots = new List<(string, string)>();
            foreach (var mount in DataMounts.Of(task.Spec))
            {
                if (await LocateFilesAsync(mount.Source, cancellationToken) is not { } path)
                {
                    return null;
                }

                roots.Add((DataMounts.TargetOf(mount), Path.Join(path, mount.VolumeOptions?.Subpath)));
            }

            var microseconds = (before - DateTimeOffset.UnixEpoch)?.Ticks / TimeSpan.TicksPerMicrosecond;
            return await Task.Run(() => DataFiles.HashOf(roots, microseconds)).WaitAsync(cancellationToken);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or TaskException)
        {
            return null;
        }
    }

    public void CreateSource(string path) => HostSources.Local.Create(path);

    public async Task<bool> StoreIdentityAsync(IdentityUpdate update, CancellationToken cancellationToken)
    {
        var (presence, directory) = await LocateAsync(update.Volume, cancellationToken);
        try
        {
            return presence == Presence.Present
                && IdentityFiles.Change(directory, present => Equals(present, update.Previous) ? update.Next : null);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw new TaskException($"cannot store the identity of volume {update.Volume}: {e.Message}", inner: e);
        }
    }

    // An agent in a container without the host's PID namespace sees only some of the machine's paths.
    private async Task<bool> SeesHostAsync(CancellationToken cancellationToken) => _seesHost ??= isLocal
        && await OwnContainer.InspectAsync(_client, cancellationToken) is null or { HostConfig.PidMode: "host" };

    private static EngineContainer Describe(ContainerListResponse container, IReadOnlyList<string> writes)
    {
        // Legacy links add names with a second slash.
        var names = (container.Names ?? []).Select(name => name.TrimStart('/'));
        var name = names.FirstOrDefault(n => !n.Contains('/', StringComparison.Ordinal)) ?? container.ID;
        var task = new TaskLabels
        {
            TaskId = Label(SwarmLabel + "task.id"),
            NodeId = Label(SwarmLabel + "node.id"),
            ServiceId = Label(SwarmLabel + "service.id"),
        };
        var isTask = task.TaskId.Length > 0;
        return new EngineContainer
        {
            Id = container.ID,
            Name = name,
            Task = isTask ? task : null,
            IsMislabelled = isTask && Label(SwarmLabel + "task.name") != name && Label(ContainerName.Label) != name,
            ComposeProject = Label("com.docker.compose.project"),
            IsComposeOneOff = Label("com.docker.compose.oneoff") == "True",
            IsRunning = container.State is not ("created" or "exited" or "dead"),
            CreatedAt = new DateTimeOffset(DateTime.SpecifyKind(container.Created, DateTimeKind.Utc)),
            Writes = writes,
        };

        string Label(string key) => container.Labels?.TryGetValue(key, out var value) == true ? value : "";
    }

    private async Task<IReadOnlyList<string>> WritesOfAsync(
        ContainerListResponse container, CancellationToken cancellationToken)
    {
        var writes = new List<string>();
        foreach (var mount in (container.Mounts ?? []).Where(mount => mount.RW))
        {
            if (mount is { Type: "bind", Source: { } source })
            {
                AddPath(writes, source);
            }
            else if (mount is { Type: "volume", Name: { Length: > 0 } name })
            {
                writes.Add(name);
                if (mount.Driver == "local" && await InspectAsync(name, cancellationToken) is { } volume)
                {
                    AddPath(writes, DeviceOf(volume));
                }
            }
        }

        return writes;
    }

    // The same directory can be reached through a symbolic link, so it is listed under both names.
    private void AddPath(List<string> writes, string path)
    {
        if (!LocalMounts.IsLocal(new Contracts.Mount { Type = Contracts.Mount.Types.Type.Bind, Source = path }))
        {
            return;
        }

        var normal = Path.TrimEndingDirectorySeparator(Path.GetFullPath(path));
        if (normal == "/")
        {
            return;
        }

        writes.Add(normal);
        if (isLocal && VolumeFiles.RealPath(normal) is { } real && real != normal)
        {
            writes.Add(real);
        }
    }

    internal static string DeviceOf(VolumeResponse volume)
    {
        var driver = new Contracts.Driver { Options = { volume.Options ?? new Dictionary<string, string>() } };
        var mount = new Contracts.Mount { Type = Contracts.Mount.Types.Type.Volume, Source = volume.Name };
        mount.VolumeOptions = new Contracts.Mount.Types.VolumeOptions { DriverConfig = driver };
        return LocalMounts.BoundDirectoryOf(mount) ?? "";
    }

    private async Task<(Presence Presence, string Directory)> LocateAsync(
        string name, CancellationToken cancellationToken)
    {
        if (await InspectAsync(name, cancellationToken) is not { } volume)
        {
            return (Presence.Missing, "");
        }

        var directory = Path.GetDirectoryName(volume.Mountpoint) ?? "";
        var isOnDisk = isLocal && LocalMounts.IsLocalDriver(volume.Driver, volume.Options);
        if (!isOnDisk || !Directory.Exists(Path.GetDirectoryName(directory)))
        {
            return (Presence.Inaccessible, "");
        }

        // The engine keeps listing the volumes of a disk that was unmounted under it.
        return (Directory.Exists(volume.Mountpoint) ? Presence.Present : Presence.Missing, directory);
    }

    private Task<VolumeResponse?> InspectAsync(string name, CancellationToken cancellationToken) =>
        Errors.TranslateAsync(() => _client.Volumes.InspectAsync(name, cancellationToken).OrNullAsync());
}
