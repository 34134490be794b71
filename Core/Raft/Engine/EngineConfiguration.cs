using DotNext.Net.Cluster.Consensus.Raft;
using SwarmOrleans.Raft.FailureDetection;

namespace SwarmOrleans.Raft.Engine;

/// <summary>The engine's times and limits, all from a member's election timeout and its place among the members.</summary>
internal static class EngineConfiguration
{
    public static RaftCluster.CustomTransportConfiguration Of(RaftLogOptions options, MemberStorage members, FailureDetector? detector = null)
    {
        var turn = StaggeredTimeout.Of(options.Place, options.ElectionTimeoutMs);
        return new(options.Address, options.Listener, detector ?? options.Connector)
        {
            PublicEndPoint = options.Address,
            ConfigurationStorage = members,
            ColdStart = options.Bootstrap,
            LowerElectionTimeout = turn.LowerMs,
            UpperElectionTimeout = turn.UpperMs,
            HeartbeatThreshold = HeartbeatPeriod(options).TotalMilliseconds / turn.LowerMs,

            // The detector times requests out itself.
            RequestTimeout = detector is null ? RequestTimeout(options) : 6 * AdaptiveTimeout.Max,
            ConnectTimeout = TimeSpan.FromMilliseconds(0.6 * options.ElectionTimeoutMs),
            WarmupRounds = 100,

            // A member that is more rounds behind counts as lost, however alive: after a disk's stall of a moment only the other one could save the leader.
            MaxReplicationLag = 128,

            // A member whose disk has kept it from hearing its leader would else stand against it, with the vote of the leader itself if that waits for others.
            AggressiveLeaderStickiness = true,
            LoggerFactory = options.LoggerFactory,
        };
    }

    /// <summary>From one heartbeat of a leader to the next: four, until others stand for election.</summary>
    public static TimeSpan HeartbeatPeriod(RaftLogOptions options) => TimeSpan.FromMilliseconds(0.25 * options.ElectionTimeoutMs);

    /// <summary>How long a leader waits for a member's answer: less than until an election.</summary>
    public static TimeSpan RequestTimeout(RaftLogOptions options) => TimeSpan.FromMilliseconds(0.8 * options.ElectionTimeoutMs);

    /// <summary>How long an answer should take at most: less than until a member is asked beside the log whether it still follows, and then some.</summary>
    public static TimeSpan TargetRequestLatency(RaftLogOptions options) => RequestTimeout(options) * (options.AdaptsTimeouts ? 0.85 : 0.5);
}
