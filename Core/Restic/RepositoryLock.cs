namespace SwarmOrleans.Restic;

/// <summary>A lock in a repository.</summary>
/// <param name="Hostname">Of the machine that has taken it.</param>
/// <param name="IsExclusive">Its owner may delete data. Uploads and readers take shared locks.</param>
public sealed record RepositoryLock(string Hostname, bool IsExclusive)
{
    /// <summary>restic honours a lock for this long. Its owner renews it every five minutes.</summary>
    public static readonly TimeSpan Lifetime = TimeSpan.FromMinutes(30);

    /// <summary>The host name without its domain, like a node's default name.</summary>
    public string MachineName => Hostname.Split('.')[0];

    /// <summary>The ID of the process that has taken it.</summary>
    public int ProcessId { get; init; }

    /// <summary>When its owner last renewed it.</summary>
    public DateTimeOffset Time { get; init; }
}
