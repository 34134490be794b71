namespace Aspire.Hosting.ApplicationModel;

/// <summary>A swarm on this machine: managers and workers, each a resource of its own below this one.</summary>
/// <param name="name">Name of the resource.</param>
public sealed class SwarmResource(string name) : Resource(name), IResourceWithConnectionString, IResourceWithWaitSupport
{
    /// <summary>The most managers that a local swarm can have.</summary>
    public const int MaxManagers = 7;

    /// <summary>The most workers that a local swarm can have.</summary>
    public const int MaxWorkers = 50;

    /// <summary>Managers first.</summary>
    public IReadOnlyList<SwarmNodeResource> Nodes { get; internal set; } = [];

    /// <summary>Where the nodes keep what they know. A temporary directory, which is removed when the application has ended, unless another was given.</summary>
    public string StateDirectory { get; internal set; } = Path.Combine(Path.GetTempPath(), $"swarm-{Path.GetRandomFileName()[..8]}");

    /// <summary>The socket of a manager that answers: what <c>swarmctl</c> and other clients connect to.</summary>
    public string Socket => Path.Combine(SocketDirectory, "swarm.sock");

    /// <summary>What a shell needs to drive the swarm: <c>swarmctl</c>, and the socket that it connects to.</summary>
    public string ClientCommand => $"export SWARM_SOCKET={Socket}; alias swarmctl={Swarmctl}";

    /// <summary>What a shell needs so that the docker CLI drives the swarm.</summary>
    public string DockerCommand => $"export DOCKER_HOST=unix://{DockerSocket}";

    /// <inheritdoc />
    public ReferenceExpression ConnectionStringExpression => ReferenceExpression.Create($"{Socket}");

    internal string SocketDirectory => Path.Combine(StateDirectory, "sockets");

    // Of the first manager.
    internal string DockerSocket => Path.Combine(SocketDirectory, "docker.sock");

    internal string Swarmctl { get; set; } = "swarmctl";

    internal bool IsTemporary { get; set; } = true;

    internal SwarmExecutor Executor { get; set; }

    internal bool RestartsNodes { get; set; }
}
