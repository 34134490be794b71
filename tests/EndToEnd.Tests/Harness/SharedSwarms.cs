namespace SwarmOrleans.Tests.EndToEnd.Harness;

/// <summary>
/// Single-node swarms for tests that neither stop a node nor change the cluster. Each starts on first use.
/// Tests may use them concurrently, so every test gives its objects unique names.
/// </summary>
public sealed class SharedSwarms : IAsyncDisposable
{
    private readonly TestSwarm _processSwarm = new();
    private readonly Lazy<Task> _processStart;
    private readonly Lazy<Task> _dockerStart;
    private TestSwarm? _dockerSwarm;
    private DockerDaemon? _engine;

    public SharedSwarms()
    {
        _processStart = new(() => _processSwarm.StartFirstAsync("m1"));
        _dockerStart = new(StartDockerAsync);
    }

    public async ValueTask DisposeAsync()
    {
        await using (_processSwarm)
        await using (_engine)
        await using (_dockerSwarm)
        {
            // Disposes all three, the swarm before its engine, even if one throws.
        }
    }

    /// <summary>Manager m1 with the process executor.</summary>
    internal async Task<TestSwarm> WithProcessesAsync()
    {
        await _processStart.Value;
        return _processSwarm;
    }

    /// <summary>Manager m1 with an engine that has the image busybox:1. Skips the test if Docker is unavailable.</summary>
    internal async Task<(TestSwarm Swarm, DockerDaemon Engine)> WithDockerAsync()
    {
        DockerDaemon.RequireDocker();
        await _dockerStart.Value;
        return (_dockerSwarm!, _engine!);
    }

    private async Task StartDockerAsync()
    {
        _engine = await DockerDaemon.StartAsync();
        await _engine.ImportAsync("busybox:1");
        _dockerSwarm = new TestSwarm("docker", _engine.Socket);
        await _dockerSwarm.StartFirstAsync("m1");
    }
}
