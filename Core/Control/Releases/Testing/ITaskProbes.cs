using SwarmOrleans.Contracts;

namespace SwarmOrleans.Control.Releases;

/// <summary>Asks running tasks, through the agents.</summary>
public interface ITaskProbes
{
    /// <summary>Has an ingress proxy request a page from one task; null if no proxy can.</summary>
    Task<PageAnswer?> GetAsync(SwarmTask task, string url, TimeSpan timeout, CancellationToken cancellationToken);

    /// <summary>Whether a port of the task answers HTTP or FastCGI; false if its agent cannot tell.</summary>
    Task<bool> AnswersRequestsAsync(SwarmTask task, CancellationToken cancellationToken);
}
