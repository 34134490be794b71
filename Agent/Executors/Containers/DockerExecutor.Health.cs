using SwarmOrleans.Agent.Abstractions;
using SwarmOrleans.Agent.Docker;
using SwarmOrleans.Agent.Images;
using SwarmOrleans.Agent.Nodes;

namespace SwarmOrleans.Agent.Executors;

/// <content>Tells the node's conditions about the engine.</content>
public sealed partial class DockerExecutor : IEngineHealth
{
    private ImageDirectory? _imageDirectory;
    private string? _imagePath;

    /// <inheritdoc />
    public IEngineHealth EngineHealth => this;

    /// <inheritdoc />
    public string? Fault => Connection.Monitor.Fault;

    /// <inheritdoc />
    public bool IsStopped => Connection.Monitor.IsStopped;

    /// <inheritdoc />
    public async Task<IReadOnlyList<WatchedDirectory>> FindDirectoriesAsync(CancellationToken cancellationToken)
    {
        if (!_isLocal || _engine.RootDirectory is not { Length: > 0 } root)
        {
            return [];
        }

        try
        {
            _imagePath ??= _imageDirectory is null ? root : await _imageDirectory.FindAsync(cancellationToken);
        }
        catch (TaskException)
        {
            // The next sample asks again.
        }

        var data = new WatchedDirectory("engine", "the engine's data", root);
        if (_imagePath is null || _imagePath == root)
        {
            return [data];
        }

        return [data, new WatchedDirectory("engine-images", "the engine's images", _imagePath)];
    }

    /// <inheritdoc />
    public Task<long> MeasureBuildCacheAsync(CancellationToken cancellationToken) =>
        Connection.Api >= BuildCacheUsage.FirstApi
            ? Connection.BuildCache.MeasureAsync(cancellationToken)
            : Task.FromResult(0L);

    /// <inheritdoc />
    public bool HaveStopped(IReadOnlyCollection<string> containerIds)
    {
        return _isLocal && ContainerProcesses.AreVisible() && !ContainerProcesses.AnyRuns("/proc", containerIds);
    }

    /// <summary>Waits for work that needs the engine, unless that is unresponsive. The work goes on.</summary>
    public async Task UnlessUnresponsiveAsync(Task work)
    {
        var outage = Connection.Outage;
        try
        {
            await work.WaitAsync(outage);
        }
        catch (OperationCanceledException) when (outage.IsCancellationRequested)
        {
            // It ends when the engine is back.
        }
    }
}
