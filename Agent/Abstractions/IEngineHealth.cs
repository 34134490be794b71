namespace SwarmOrleans.Agent.Abstractions;

/// <summary>What the node's conditions need to know of its engine.</summary>
public interface IEngineHealth
{
    /// <summary>Why the engine counts as unresponsive; null while it does not.</summary>
    string? Fault { get; }

    /// <summary>Whether the cause of that fault is that an administrator has stopped the engine.</summary>
    bool IsStopped => false;

    /// <summary>The engine's directories on this machine, as far as they are known.</summary>
    Task<IReadOnlyList<WatchedDirectory>> FindDirectoriesAsync(CancellationToken cancellationToken);

    /// <summary>The bytes that emptying BuildKit's cache would free; 0 if the engine does not say.</summary>
    Task<long> MeasureBuildCacheAsync(CancellationToken cancellationToken) => Task.FromResult(0L);

    /// <summary>True if the kernel shows that none of these containers has a process. It needs no engine.</summary>
    bool HaveStopped(IReadOnlyCollection<string> containerIds);
}

/// <summary>A directory whose file system is measured.</summary>
/// <param name="Subject">The subject of its conditions.</param>
/// <param name="Content">What it holds, for messages.</param>
/// <param name="Path">Where it is. It need not exist.</param>
public sealed record WatchedDirectory(string Subject, string Content, string Path);
