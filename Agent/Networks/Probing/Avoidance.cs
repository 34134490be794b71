namespace SwarmOrleans.Agent.Networks;

/// <summary>Why new connections avoid a node's backends (NET-16), from the best state to the worst.</summary>
internal enum Avoidance
{
    None,

    /// <summary>The node asks for it: it is shutting down, or has just booted.</summary>
    Withdrawn,

    /// <summary>It does not answer probes.</summary>
    Suspected,
}

/// <summary>The <see cref="Avoidance"/> of both paths to a node.</summary>
internal readonly record struct NodeAvoidance(Avoidance Plain, Avoidance Encrypted)
{
    public Avoidance On(bool isEncrypted) => isEncrypted ? Encrypted : Plain;

    public NodeAvoidance With(bool isEncrypted, Avoidance avoidance) =>
        isEncrypted ? this with { Encrypted = avoidance } : this with { Plain = avoidance };
}
