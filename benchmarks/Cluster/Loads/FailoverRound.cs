namespace SwarmOrleans.Benchmarks.ClusterLoad.Loads;

/// <summary>What one failure of the leader cost. There is no time for sessions if the fault ends none.</summary>
internal sealed record FailoverRound(
    LeaderFault Fault, double WriteSeconds, double EtcdSeconds, double? SessionsSeconds, int TasksMoved, int NodesDown);
