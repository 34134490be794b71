using System.Net;
using Docker.DotNet;
using Docker.DotNet.Models;
using Microsoft.Extensions.Logging;
using Version = System.Version;

namespace SwarmOrleans.Agent.Docker;

/// <summary>The local engine, shared by all task controllers.</summary>
internal sealed class Engine(DockerClient client, Version api, ILogger logger) : IDisposable
{
    private const int MaxConcurrentStarts = 8;

    private EngineTraits? _traits;

    public DockerClient Client => client;

    public EngineNetworks Networks { get; } = new(client, api);

    /// <summary>The host access that tasks may have.</summary>
    public Contracts.HostAccessOffer? Allowed { get; set; }

    public Readiness.NodeRouting Routing { get; } = new();

    public ImagePull Images { get; } = new(client, logger);

    public VolumeSeeder Seeder { get; } = new(client);

    public ApiSockets.ApiSocketMounts ApiMounts { get; } = new(client.Containers, logger);

    /// <summary>Limits concurrent container starts.</summary>
    public SemaphoreSlim Starts { get; } = new(MaxConcurrentStarts);

    public async Task<EngineTraits> TraitsAsync(CancellationToken cancellationToken)
    {
        if (Volatile.Read(ref _traits) is null)
        {
            await GetInfoAsync(cancellationToken);
        }

        return _traits!;
    }

    /// <summary>The engine's system information.</summary>
    public async Task<SystemInfoResponse> GetInfoAsync(CancellationToken cancellationToken)
    {
        var info = await Errors.TranslateAsync(() => client.System.GetSystemInfoAsync(cancellationToken), isRepeated: true);
        Volatile.Write(ref _traits, EngineTraits.Of(api, info));
        return info;
    }

    /// <summary>Managed plugins. Built-in and legacy plugins are in the system information.</summary>
    public async Task<IEnumerable<Plugin>> ListPluginsAsync(CancellationToken cancellationToken)
    {
        try
        {
            return await Errors.TranslateAsync(() => client.Plugin.ListPluginsAsync(cancellationToken: cancellationToken), isRepeated: true);
        }
        catch (TaskException e) when (e.InnerException is DockerApiException { StatusCode: HttpStatusCode.NotFound or HttpStatusCode.NotImplemented })
        {
            // Engines that are only compatible with Docker's need not have any.
            return [];
        }
    }

    public void Dispose()
    {
        client.Dispose();
        Starts.Dispose();
        Seeder.Dispose();
        Networks.Dispose();
    }
}
