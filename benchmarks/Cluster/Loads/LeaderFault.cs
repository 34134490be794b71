namespace SwarmOrleans.Benchmarks.ClusterLoad.Loads;

/// <summary>How the leader fails.</summary>
internal enum LeaderFault
{
    Killed,

    /// <summary>It stays connected and never answers, like a machine that has lost power.</summary>
    Suspended,

    /// <summary>Its writes block, while its process and its network work.</summary>
    HungDisk,
}
