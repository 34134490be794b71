namespace SwarmOrleans.Tests.EndToEnd.Harness;

/// <summary>
/// A single-node swarm for tests that neither stop a node nor change the cluster. It starts on first use.
/// Tests may use it concurrently, so every test gives its objects unique names.
/// </summary>
public sealed class SharedSwarms : IAsyncDisposable
{
    private readonly TestSwarm _swarm = new();
    private readonly Lazy<Task> _start;

    public SharedSwarms() => _start = new(() => _swarm.StartFirstAsync("m1"));

    public ValueTask DisposeAsync() => _swarm.DisposeAsync();

    /// <summary>Manager m1 with the process executor.</summary>
    internal async Task<TestSwarm> WithProcessesAsync()
    {
        await _start.Value;
        return _swarm;
    }
}
