using Microsoft.Extensions.Logging;
using SwarmOrleans.Daemon.DockerApi;
using SwarmOrleans.Daemon.Footprint;
using SwarmOrleans.Daemon.Joining;
using SwarmOrleans.Daemon.Migrating;
using SwarmOrleans.Daemon.Standby;

namespace SwarmOrleans.Daemon;

/// <summary>The whole daemon: its node, and the Docker API that outlives the node's time in a cluster.</summary>
internal static class NodeProcess
{
    /// <summary>Runs until cancelled.</summary>
    public static async Task RunAsync(NodeOptions options, ILoggerFactory loggers, CancellationToken cancellationToken)
    {
        try
        {
            await RunNodeAsync(options, loggers, cancellationToken);
        }
        catch (Exception e) when (OperatorErrors.Includes(e))
        {
            new JoinWarningsFile(options.StateDirectory).Fail(e.Message);
            throw;
        }
    }

    private static async Task RunNodeAsync(
        NodeOptions options, ILoggerFactory loggers, CancellationToken cancellationToken)
    {
        using var trimmer = new MemoryTrimmer(TimeProvider.System);
        options = MigratedNode.Apply(options);
        var local = new LocalNode(options);
        if (!options.Standby)
        {
            await using var api = new DockerApiListeners(options, local, new FixedMembership(), loggers);
            await api.StartAsync(cancellationToken);
            await new NodeDaemon(options, local, loggers).RunAsync(cancellationToken);
            return;
        }

        await using var node = new StandbyNode(options, local, loggers);
        await using var standbyApi = new DockerApiListeners(options, local, node, loggers);
        await standbyApi.StartAsync(cancellationToken);
        await node.RunAsync(cancellationToken);
    }
}
