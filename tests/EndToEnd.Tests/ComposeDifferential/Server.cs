namespace SwarmOrleans.Tests.EndToEnd.ComposeDifferential;

/// <summary>A service that runs until it is stopped, and answers HTTP requests with its key.</summary>
internal sealed record Server(string Key, string Restart)
{
    public int Version { get; init; } = 1;

    public int Replicas { get; init; } = 1;

    /// <summary>Its exit status after SIGTERM.</summary>
    public int StopStatus { get; init; }

    public bool HasNamedVolume { get; init; }

    public bool HasAnonymousVolume { get; init; }

    public bool HasImageVolume { get; init; }

    public bool HasHealthCheck { get; init; }

    public bool HasHostname { get; init; }

    public bool HasContainerName { get; init; }

    /// <summary>The key of a server that it depends on.</summary>
    public string? Dependency { get; init; }

    public bool AwaitsMigration { get; init; }

    /// <summary>The time that it takes before it listens.</summary>
    public int StartSeconds { get; init; }

    /// <summary>The failed health checks after which it is unhealthy.</summary>
    public int HealthRetries { get; init; } = 60;

    /// <summary>It exits at its start unless the server with this key has the same password.</summary>
    public string? Store { get; init; }

    /// <summary>It has a route, so swarmctl gives it the default rollback.</summary>
    public bool IsRouted { get; init; }

    /// <summary>The port at which it is published.</summary>
    public int? Port { get; init; }

    public string Hostname => $"{Key.Replace('.', '-')}-host";

    public string ContainerName => $"{Key.Replace('.', '-')}-box";
}
