using SwarmOrleans.Contracts;

namespace SwarmOrleans.Control.Releases;

/// <summary>Asks running tasks, through the agents.</summary>
public interface ITaskProbes
{
    /// <summary>Has an ingress proxy request a page from one task; null if no proxy can.</summary>
    Task<PageAnswer?> GetAsync(SwarmTask task, string url, TimeSpan timeout, CancellationToken cancellationToken);

    /// <summary>The task's ports that answer HTTP or FastCGI; none if its agent cannot tell.</summary>
    Task<IReadOnlyList<uint>> FindServerPortsAsync(SwarmTask task, CancellationToken cancellationToken);
}
