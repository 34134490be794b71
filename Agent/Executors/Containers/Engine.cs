using System.Net;
using Docker.DotNet;
using Docker.DotNet.Models;
using Microsoft.Extensions.Logging;
using SwarmOrleans.Agent.Abstractions;
using SwarmOrleans.Agent.Backups;
using SwarmOrleans.Agent.Docker;
using SwarmOrleans.Agent.Images;
using SwarmOrleans.Agent.Networks;
using SwarmOrleans.Agent.TaskLogs;
using SwarmOrleans.Agent.Volumes;

namespace SwarmOrleans.Agent.Executors;

/// <summary>The local engine, shared by all task controllers.</summary>
internal sealed class Engine(EngineConnection connection, ILogger logger) : IEngine, IDisposable
{
    private const int MaxConcurrentStarts = 8;

    private EngineTraits? _traits;

    public EngineConnection Connection => connection;

    public DockerClient Client => connection.Client;

    public EngineNetworks Networks { get; } = new(connection.Client, () => connection.Api);

    public LogLimit LogLimit { get; } = new(connection.Client, logger);

    /// <summary>Its data root; null until it has described itself.</summary>
    public string? RootDirectory { get; private set; }

    /// <summary>The host access that tasks may have.</summary>
    public Contracts.HostAccessOffer? Allowed { get; set; }

    public NodeRouting Routing { get; } = new();

    public ImagePull Images { get; } = new(connection.Client, logger);

    public VolumeSeeder Seeder { get; } = new(connection.Client);

    public ApiSocketMounts ApiMounts { get; } = new(connection.Client.Containers, logger);

    public BoundDatabases Databases { get; } = new(connection.Client);

    public PausedContainers BackupPauses { get; } = new();

    public Backups.LoadingVolumes LoadingVolumes { get; } = new();

    /// <summary>Limits concurrent container starts.</summary>
    public SemaphoreSlim Starts { get; } = new(MaxConcurrentStarts);

    public async Task<EngineTraits> TraitsAsync(CancellationToken cancellationToken)
    {
        if (Volatile.Read(ref _traits)?.Api != connection.Api)
        {
            await GetInfoAsync(cancellationToken);
        }

        return _traits!;
    }

    /// <summary>The engine's system information.</summary>
    public async Task<SystemInfoResponse> GetInfoAsync(CancellationToken cancellationToken)
    {
        var info = await Errors.TranslateAsync(
            () => Client.System.GetSystemInfoAsync(cancellationToken), isRepeated: true);
        Volatile.Write(ref _traits, EngineTraits.Of(connection.Api, info));
        RootDirectory = info.DockerRootDir;
        return info;
    }

    /// <summary>Managed plugins. Built-in and legacy plugins are in the system information.</summary>
    public async Task<IEnumerable<Plugin>> ListPluginsAsync(CancellationToken cancellationToken)
    {
        try
        {
            return await Errors.TranslateAsync(
                () => Client.Plugin.ListPluginsAsync(cancellationToken: cancellationToken), isRepeated: true);
        }
        catch (TaskException e) when (e.InnerException is DockerApiException { StatusCode: HttpStatusCode.NotFound or HttpStatusCode.NotImplemented })
        {
            // Engines that are only compatible with Docker's need not have any.
            return [];
        }
    }

    public void Dispose()
    {
        LogLimit.Dispose();
        connection.Dispose();
        Starts.Dispose();
        Seeder.Dispose();
        Databases.Dispose();
        Networks.Dispose();
    }
}
