namespace SwarmOrleans.Benchmarks.ClusterLoad.Outages;

/// <summary>What happens to which machine.</summary>
internal enum Outage
{
    LeaderPowerCut,
    FollowerPowerCut,
    WorkerPowerCut,
    Shutdown,
}
