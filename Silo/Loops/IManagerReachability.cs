namespace SwarmOrleans.Silo.Loops;

/// <summary>What the leader knows of the other managers.</summary>
internal interface IManagerReachability
{
    /// <summary>Whether the manager at host:port answers.</summary>
    bool IsReachable(string address);
}
