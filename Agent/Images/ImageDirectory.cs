using Docker.DotNet;
using Grpc.Core;
using Grpc.Net.Client;
using Microsoft.Extensions.Logging;
using SwarmOrleans.Agent.Docker;
using SwarmOrleans.Agent.Images.Containerd;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.Agent.Images;

/// <summary>Finds the directory in which a local engine keeps its images.</summary>
/// <param name="client">The engine.</param>
/// <param name="given">The operator's answer; null to ask.</param>
/// <param name="time">Clock.</param>
/// <param name="logger">Log.</param>
internal sealed partial class ImageDirectory(DockerClient client, string? given, TimeProvider time, ILogger logger)
{
    private const string Snapshotter = "io.containerd.snapshotter.v1";
    private const string ContentStore = "io.containerd.content.v1";
    private const string SystemSocket = "/run/containerd/containerd.sock";
    private const string SystemRoot = "/var/lib/containerd";

    private static readonly TimeSpan CallTimeout = TimeSpan.FromSeconds(10);

    private readonly ILogger _logger = logger;
    private string? _found = given;
    private bool _hasWarned;

    public async Task<string> FindAsync(CancellationToken cancellationToken)
    {
        if (_found is not null)
        {
            return _found;
        }

        var info = await Errors.TranslateAsync(() => client.System.GetSystemInfoAsync(cancellationToken));
        if (info.DriverStatus?.Any(status => status.Contains(Snapshotter)) != true)
        {
            return _found = info.DockerRootDir;
        }

        // Engines before 27 do not name their containerd. One that dockerd starts itself leaves this directory.
        var hasOwnContainerd = Directory.Exists(Path.Combine(info.DockerRootDir, "containerd", "daemon"));
        if (hasOwnContainerd && info.Containerd is null)
        {
            return _found = info.DockerRootDir;
        }

        var socket = info.Containerd?.Address ?? SystemSocket;
        _found = await AskContainerdAsync(socket, info.Driver, cancellationToken);
        if (_found is not null)
        {
            return _found;
        }

        // A guess is not kept: containerd may answer the next time.
        var guess = hasOwnContainerd ? info.DockerRootDir : SystemRoot;
        if (!_hasWarned)
        {
            _hasWarned = true;
            LogGuess(socket, guess);
        }

        return guess;
    }

    private static string? RootOf(IEnumerable<Plugin> plugins) => plugins
        .Select(plugin => plugin.Exports.GetValueOrDefault("root"))
        .FirstOrDefault(root => !string.IsNullOrEmpty(root));

    // Unpacked layers take the most room. Not every snapshotter names its directory, but the content store does.
    private async Task<string?> AskContainerdAsync(string socket, string driver, CancellationToken cancellationToken)
    {
        var handler = UnixSocketHandler.To(socket);
        var options = new GrpcChannelOptions { HttpHandler = handler, DisposeHttpClient = true };
        using var channel = GrpcChannel.ForAddress("http://localhost", options);
        try
        {
            var deadline = time.GetUtcNow().UtcDateTime + CallTimeout;
            var response = await new Introspection.IntrospectionClient(channel)
                .PluginsAsync(new PluginsRequest(), deadline: deadline, cancellationToken: cancellationToken);
            return RootOf(response.Plugins.Where(plugin => plugin.Type == Snapshotter && plugin.Id == driver))
                ?? RootOf(response.Plugins.Where(plugin => plugin.Type == ContentStore));
        }
        catch (RpcException)
        {
            cancellationToken.ThrowIfCancellationRequested();
            return null;
        }
    }

    [LoggerMessage(
        6113,
        LogLevel.Warning,
        "cannot ask containerd at {Socket} where images are; assuming {Directory}, unless --image-cleanup-dir is set")]
    private partial void LogGuess(string socket, string directory);
}
