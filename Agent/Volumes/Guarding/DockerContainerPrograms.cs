using Docker.DotNet;
using Docker.DotNet.Models;
using SwarmOrleans.Agent.Abstractions;
using SwarmOrleans.Agent.Docker;
using SwarmOrleans.Contracts;
using SwarmOrleans.Contracts.Databases;

namespace SwarmOrleans.Agent.Volumes;

/// <summary>What the containers of a Docker engine run.</summary>
/// <param name="client">The engine.</param>
/// <param name="isLocal">Its paths are this machine's.</param>
internal sealed class DockerContainerPrograms(DockerClient client, bool isLocal) : IContainerPrograms
{
    private const int MaxTextBytes = 64 << 10;

    public async Task<ContainerProgram?> DescribeAsync(string id, CancellationToken cancellationToken)
    {
        var container = await Errors.TranslateAsync(
            () => client.Containers.InspectContainerAsync(id, cancellationToken).OrNullAsync());
        if (container?.Config is not { } config)
        {
            return null;
        }

        var variables = ServerCommands.VariablesOf(config.Env ?? []);
        var mounts = new Dictionary<string, DatabaseFiles?>();
        foreach (var mount in container.Mounts ?? [])
        {
            var target = LocalMounts.Normalize(mount.Destination);
            var asked = container.HostConfig?.Mounts?.FirstOrDefault(
                m => LocalMounts.Normalize(m.Target ?? "") == target);
            mounts[target] = await LocateAsync(mount, asked?.VolumeOptions?.Subpath, cancellationToken);
        }

        string[] command = [.. config.Entrypoint ?? [], .. config.Cmd ?? []];
        return new ContainerProgram(command, variables, Path.Combine("/", config.WorkingDir ?? ""), mounts);
    }

    public Task<IReadOnlyList<string>> ListProcessesAsync(string id, CancellationToken cancellationToken)
    {
        return Errors.TranslateAsync(ListAsync);

        async Task<IReadOnlyList<string>> ListAsync()
        {
            try
            {
                var listed = await client.Containers.ListProcessesAsync(id, new(), cancellationToken);
                return [.. (listed.Processes ?? []).Select(columns => columns[^1])];
            }
            catch (DockerApiException)
            {
                // It has exited meanwhile, or the engine's machine has no ps.
                return [];
            }
        }
    }

    public Task<string?> ReadTextAsync(string id, string path, CancellationToken cancellationToken) =>
        Errors.TranslateAsync(() => ReadTextAsync(id, path, followsLink: true, cancellationToken));

    private async Task<string?> ReadTextAsync(
        string id, string path, bool followsLink, CancellationToken cancellationToken)
    {
        try
        {
            var found = await client.Containers.GetArchiveFromContainerAsync(
                id, new ContainerPathStatParameters { Path = path }, statOnly: false, cancellationToken);
            await using (var archive = EngineArchives.Read(found))
            {
                var entry = await archive.GetNextEntryAsync(copyData: false, cancellationToken);
                if (entry is { Length: <= MaxTextBytes, DataStream: { } content })
                {
                    using var reader = new StreamReader(content);
                    return await reader.ReadToEndAsync(cancellationToken);
                }
            }

            return followsLink && found.Stat.LinkTarget is { Length: > 0 } target
                ? await ReadTextAsync(id, target, followsLink: false, cancellationToken)
                : null;
        }
        catch (Exception e) when (e is DockerApiException or InvalidDataException or EndOfStreamException)
        {
            return null;
        }
    }

    private async Task<DatabaseFiles?> LocateAsync(
        MountPoint mount, string? subpath, CancellationToken cancellationToken)
    {
        if (mount is { RW: true, Type: "bind", Source: { } source })
        {
            return new DatabaseFiles { Volume = LocalMounts.Normalize(source), Path = RealPathOf(source) };
        }

        if (mount is not { RW: true, Type: "volume", Name: { } name })
        {
            return null;
        }

        var volume = await Errors.TranslateAsync(
            () => client.Volumes.InspectAsync(name, cancellationToken).OrNullAsync());
        var device = volume is null ? "" : DockerGuardedEngine.DeviceOf(volume);
        var root = device.Length > 0 ? RealPathOf(device) : name;
        return new DatabaseFiles { Volume = name, Path = root + LocalMounts.Normalize($"/{subpath}").TrimEnd('/') };
    }

    private string RealPathOf(string path) =>
        DatabaseServers.Canonical((isLocal ? VolumeFiles.RealPath(path) : null) ?? LocalMounts.Normalize(path));
}
