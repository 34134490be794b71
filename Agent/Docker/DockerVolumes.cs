using System.Globalization;
using System.Net;
using Docker.DotNet;
using Docker.DotNet.Models;
using SwarmOrleans.Agent.LocalVolumes;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.Agent.Docker;

/// <summary>Volumes through the Engine API.</summary>
internal sealed class DockerVolumes(Engine engine, TimeProvider time) : IEngineVolumes, IDisposable
{
    private readonly DockerClient _client = engine.Client;
    private readonly EngineEventSignal _events = new(engine.Client, time, ("type", "volume"));

    public async Task<(string Root, string UserMapping)> DescribeAsync(CancellationToken cancellationToken)
    {
        var root = (await engine.GetInfoAsync(cancellationToken)).DockerRootDir;
        return (Path.Combine(root, "volumes"), (await engine.TraitsAsync(cancellationToken)).Users.IsShifted ? Path.GetFileName(root) : "");
    }

    public async Task<bool> ContainsAgentAsync(CancellationToken cancellationToken) =>
        await OwnContainer.InspectAsync(_client, cancellationToken) is not null;

    // Another driver may list the same thousands of volumes on every node, so only those in use count.
    public Task<VolumeInventory> ListAsync(CancellationToken cancellationToken) => Errors.TranslateAsync(async () => new VolumeInventory
    {
        Local = { await NamesAsync(("driver", "local"), isLocal: true, cancellationToken) },
        Remote = { await NamesAsync(("dangling", "false"), isLocal: false, cancellationToken) },
    });

    public Task<NodeVolume?> FindAsync(string name, CancellationToken cancellationToken) => Errors.TranslateAsync(async () =>
        await _client.Volumes.InspectAsync(name, cancellationToken).OrNullAsync() is not { } volume ? null : new NodeVolume
        {
            Name = name,
            Mountpoint = volume.Mountpoint ?? "",
            Labels = { volume.Labels ?? new Dictionary<string, string>() },
            Problem = volume.Driver != "local" ? $"volume {name} belongs to driver {volume.Driver} and cannot be copied"
                : volume.Options is { Count: > 0 } ? $"volume {name} has driver options ({string.Join(", ", volume.Options.Keys)}) and cannot be copied"
                : "",
        });

    public Task<string> CreateAsync(string name, IDictionary<string, string> labels, CancellationToken cancellationToken) => Errors.TranslateAsync(async () =>
        (await _client.Volumes.CreateAsync(new VolumesCreateParameters { Name = name, Driver = "local", Labels = labels.ToDictionary() }, cancellationToken)).Mountpoint);

    public async Task RemoveAsync(string name, CancellationToken cancellationToken)
    {
        var users = await UsersAsync(name, cancellationToken);
        if (users.FirstOrDefault(u => u.IsRunning || !u.IsTask) is { } user)
        {
            throw new TaskException($"volume {name} is in use by container {user.Name}");
        }

        foreach (var exited in users)
        {
            await UnlessMissingAsync(() => _client.Containers.RemoveContainerAsync(exited.Name, new ContainerRemoveParameters { RemoveVolumes = true }, cancellationToken));
        }

        await UnlessMissingAsync(() => _client.Volumes.RemoveAsync(name, cancellationToken: cancellationToken));
    }

    public async Task<IReadOnlyList<VolumeUser>> UsersAsync(string name, CancellationToken cancellationToken)
    {
        var containers = await MountingContainers.ListAsync(_client, name, cancellationToken);
        return
        [
            .. containers.Select(c => new VolumeUser(
                c.Names?.FirstOrDefault()?.TrimStart('/') ?? c.ID,
                c.Labels?.ContainsKey("com.docker.swarm.task.id") == true,
                c.State is "running" or "paused" or "restarting")
            {
                OnlyReadsBind = LocalMounts.IsBind(name) && !MountingContainers.Writes(c, name),
            }),
        ];
    }

    public async Task<bool> WasMountedSinceAsync(string name, DateTimeOffset since, CancellationToken cancellationToken)
    {
        // A bind mount has no event of its own, so the start of a container that writes to it stands for one.
        var isBind = LocalMounts.IsBind(name);
        var mounts = isBind
            ? new MountEvents("start", await MountingContainers.WritersAsync(_client, name, cancellationToken))
            : new MountEvents("mount", [name]);
        var parameters = new ContainerEventsParameters
        {
            Since = Format(since),
            Until = Format(time.GetUtcNow()),
            Filters = EngineNetworkCalls.Filter("type", isBind ? "container" : "volume"),
        };
        await Errors.TranslateAsync(() => _client.System.MonitorEventsAsync(parameters, mounts, cancellationToken));
        return mounts.HasAny;

        static string Format(DateTimeOffset at) => string.Create(CultureInfo.InvariantCulture, $"{at.ToUnixTimeSeconds()}.{at:fffffff}00");
    }

    public Task WaitForChangeAsync(TimeSpan interval, CancellationToken cancellationToken) => _events.WaitAsync(interval, cancellationToken);

    public void Dispose() => _events.Dispose();

    private static async Task UnlessMissingAsync(Func<Task> remove)
    {
        try
        {
            await Errors.TranslateAsync(remove);
        }
        catch (TaskException e) when (e.InnerException is DockerApiException { StatusCode: HttpStatusCode.NotFound })
        {
            // Already removed.
        }
    }

    // Anonymous volumes have 64 hexadecimal digits as their name.
    private async Task<IEnumerable<string>> NamesAsync((string Name, string Value) filter, bool isLocal, CancellationToken cancellationToken) =>
        ((await _client.Volumes.ListAsync(new VolumesListParameters { Filters = EngineNetworkCalls.Filter(filter.Name, filter.Value) }, cancellationToken)).Volumes ?? [])
            .Where(v => LocalMounts.IsLocalDriver(v.Driver, v.Options) == isLocal && !(v.Name.Length == 64 && v.Name.All(char.IsAsciiHexDigitLower)))
            .Select(v => v.Name).Order(StringComparer.Ordinal);

    private sealed class MountEvents(string action, List<string> ids) : IProgress<Message>
    {
        public bool HasAny { get; private set; }

        public void Report(Message value) => HasAny |= value.Action == action && ids.Contains(value.Actor?.ID ?? "");
    }
}
