using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;
using SwarmOrleans.Agent.Abstractions;
using SwarmOrleans.Agent.Docker;
using SwarmOrleans.Agent.Networks;
using SwarmOrleans.Agent.Nodes;
using SwarmOrleans.Agent.Volumes;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.Agent.Executors;

/// <summary>Runs tasks as containers of a Docker Engine, 20.10 or later.</summary>
public sealed partial class DockerExecutor : IExecutor
{
    private readonly Engine _engine;
    private readonly bool _isLocal;

    private DockerExecutor(Engine engine, bool isLocal)
    {
        _engine = engine;
        _isLocal = isLocal;
        GuardedEngine = new DockerGuardedEngine(engine, isLocal);
    }

    /// <inheritdoc />
    public IGuardedEngine GuardedEngine { get; }

    /// <inheritdoc />
    public NodeRouting Routing => _engine.Routing;

    /// <summary>Connects mounts of <c>docker.sock</c> to the node's Docker API.</summary>
    public ApiSocketMounts ApiMounts => _engine.ApiMounts;

    /// <summary>The Docker API socket to offer to the tasks of the engine's own swarm node; empty for none.</summary>
    public string MemberEngineSocket { get; set; } = "";

    internal EngineConnection Connection => _engine.Connection;

    /// <summary>Connects and negotiates the API version: the lower of the engine's and ours, but at least the engine's minimum.</summary>
    /// <param name="endpoint">For example <c>unix:///var/run/docker.sock</c>.</param>
    /// <param name="cancellationToken">Cancels the call.</param>
    /// <exception cref="TaskException">The engine is unreachable.</exception>
    public static Task<DockerExecutor> ConnectAsync(Uri endpoint, CancellationToken cancellationToken) =>
        ConnectAsync(endpoint, NullLogger.Instance, cancellationToken);

    /// <summary>Connects, as the other method does.</summary>
    /// <param name="endpoint">Where the engine listens.</param>
    /// <param name="logger">Receives image pull warnings.</param>
    /// <param name="cancellationToken">Cancels the call.</param>
    /// <exception cref="TaskException">The engine is unreachable.</exception>
    public static async Task<DockerExecutor> ConnectAsync(Uri endpoint, ILogger logger, CancellationToken cancellationToken)
    {
        var executor = Create(endpoint, TimeProvider.System, logger);
        try
        {
            await executor.Connection.ProbeAsync(negotiates: true, EngineConnection.ProbeTimeout, cancellationToken);
            return executor;
        }
        catch
        {
            await executor.DisposeAsync();
            throw;
        }
    }

    /// <summary>An executor that has not called its engine yet.</summary>
    internal static DockerExecutor Create(Uri endpoint, TimeProvider time, ILogger logger) =>
        new(new Engine(new EngineConnection(endpoint, time, logger), logger), isLocal: endpoint.Scheme == "unix");

    /// <summary>The options of <c>docker run</c> that this agent's own container was started without, and that its tasks need.</summary>
    /// <param name="directory">A directory of the node's state.</param>
    /// <param name="cancellationToken">Cancels the call.</param>
    internal Task<IReadOnlyList<string>> FindMissingOptionsAsync(string directory, CancellationToken cancellationToken) =>
        OwnContainer.FindMissingOptionsAsync(_engine.Client, directory, cancellationToken);

    /// <summary>Gives managers access to the engine's volumes. The engine must be on this machine.</summary>
    public LocalVolumeAgent CreateLocalVolumes(string nodeId, TimeProvider time, ILogger logger) =>
        new(new DockerVolumes(_engine, time), Disks, nodeId, time, logger) { Identities = GuardedEngine };

    /// <summary>Whether the agent runs in a container of this engine.</summary>
    public async Task<bool> ContainsAgentAsync(CancellationToken cancellationToken) => await OwnContainer.InspectAsync(_engine.Client, cancellationToken) is not null;

    /// <inheritdoc />
    public async Task<NodeDescription> DescribeAsync(CancellationToken cancellationToken)
    {
        var info = await _engine.GetInfoAsync(cancellationToken);
        var description = EngineFacts.Describe(info, await _engine.ListPluginsAsync(cancellationToken), Overlay is null ? null : await Overlay.OfferAsync(cancellationToken));
        description.EngineConfinement = EngineTraits.ConfinementOf(info);
        description.CleanedEngineId = _cleansUp ? info.ID ?? "" : "";
        description.HostAccess = _engine.Allowed is { } allowed ? HostDevices.Offer(allowed, HostDevices.HostRoot()) : null;
        description.MemberEngine = info.Swarm?.NodeID is { Length: > 0 } id ? new MemberEngine { NodeId = id, ApiSocket = MemberEngineSocket } : null;
        return description;
    }

    /// <summary>Sets the host access that tasks may have; none by default.</summary>
    public void Allow(HostAccessOffer? allowed) => _engine.Allowed = allowed;

    /// <inheritdoc />
    public void LimitLogs(bool isEnabled) => _engine.LogLimit.IsEnabled = isEnabled;

    /// <inheritdoc />
    public Task ConfigureAsync(Node node, CancellationToken cancellationToken) => Task.CompletedTask;

    /// <inheritdoc />
    public ITaskController CreateController(SwarmTask task, ITaskFiles files)
    {
        if (task.IsGuestRange() && Overlay is { } overlay)
        {
            return new AttachableNetworkController(task, _engine, _engine.Networks, overlay);
        }

        if (task.Spec?.Container is null)
        {
            throw new TaskException("the Docker executor runs container specs only");
        }

        var controller = new DockerController(task, files, _engine, TaskOverlay.Join(task, Overlay));
        _engine.Databases.Follow(task);
        return controller;
    }

    /// <inheritdoc />
    public ValueTask DisposeAsync()
    {
        _engine.Dispose();
        return ValueTask.CompletedTask;
    }
}
