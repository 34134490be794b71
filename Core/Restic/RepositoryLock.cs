namespace SwarmOrleans.Restic;

/// <summary>A lock in a repository.</summary>
/// <param name="Hostname">Of the machine that has taken it, without a domain, like a node's default name.</param>
/// <param name="IsExclusive">Its owner may delete data. Uploads and readers take shared locks.</param>
public sealed record RepositoryLock(string Hostname, bool IsExclusive)
{
    /// <summary>The ID of the process that has taken it.</summary>
    public int ProcessId { get; init; }

    /// <summary>When its owner last renewed it.</summary>
    public DateTimeOffset Time { get; init; }
}
