namespace SwarmOrleans.Tests.EndToEnd.ComposeDifferential;

/// <summary>What is compared after a step.</summary>
internal enum Aspect
{
    /// <summary>A replica's container, compared with when it was last seen running.</summary>
    Container,
    Version,
    Hostname,

    /// <summary>A file that was written to the container's own layer when it was last seen running.</summary>
    Layer,

    /// <summary>The marks in each of a replica's volumes.</summary>
    Volumes,

    /// <summary>What a name leads to from inside the project.</summary>
    Name,

    /// <summary>The runs of the migration in this step.</summary>
    Migration,
}

/// <summary>An aspect of a replica, a name or the migration.</summary>
internal sealed record Fact(string Subject, Aspect Aspect)
{
    public const string Absent = "absent";
    public const string New = "new";
    public const string Restarted = "restarted";
    public const string Untouched = "untouched";
    public const string Kept = "kept";
    public const string Lost = "lost";
    public const string Unknown = "unknown";
    public const string Unreachable = "unreachable";
}

/// <summary>A fact that differs between the hosts.</summary>
/// <param name="Fact">What differs.</param>
/// <param name="Compose">Its value with Docker Compose.</param>
/// <param name="Swarm">Its value with swarmctl.</param>
internal sealed record Mismatch(Fact Fact, string Compose, string Swarm)
{
    /// <summary>The subject is a replica that has crashed, and was left down by its restart policy.</summary>
    public bool HasExited { get; init; }

    /// <summary>The subject is a replica that was scaled away, or removed without its volumes.</summary>
    public bool WasRemoved { get; init; }

    public override string ToString() =>
        $"{Fact.Aspect} of {Fact.Subject}: \"{Compose}\" with Compose, \"{Swarm}\" with swarmctl";
}
