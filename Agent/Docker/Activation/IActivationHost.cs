namespace SwarmOrleans.Agent.Docker;

/// <summary>What systemd and the kernel know of the engine's socket.</summary>
internal interface IActivationHost
{
    /// <summary>Null if systemd does not answer.</summary>
    Task<DockerUnits?> ShowUnitsAsync(CancellationToken cancellationToken);

    /// <summary>The inodes of the sockets that listen at a path.</summary>
    IReadOnlyList<long> ListenersAt(string path);

    /// <summary>A cheap test of whether a process still holds one of these sockets; null if it holds none.</summary>
    Func<bool>? WatchListener(int processId, IReadOnlyList<long> inodes);
}
