using Microsoft.Extensions.Logging;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.Silo.Dispatching;

/// <summary>How a dispatcher keeps time.</summary>
public sealed class DispatcherOptions
{
    /// <summary>Clock.</summary>
    public TimeProvider TimeProvider { get; init; } = TimeProvider.System;

    /// <summary>Log; null for none.</summary>
    public ILogger? Logger { get; init; }

    /// <summary>Probes an agent through the manager at host:port; null where managers cannot call each other.</summary>
    public Func<string, ProbeAgentRequest, CancellationToken, Task<AgentLiveness>>? ProbeRemoteAgent { get; init; }

    /// <summary>Awaited before each message of assignments is made, to pace them; null for no pacing.</summary>
    public Func<CancellationToken, Task>? WaitForTurn { get; init; }

    /// <summary>Whether admission control has refused a connection within a period. Default: never.</summary>
    public Func<TimeSpan, bool> HasRefusedConnectionsWithin { get; init; } = _ => false;

    /// <summary>Spreads heartbeats.</summary>
    public required Random Random { get; init; }

    /// <summary>Missed heartbeats after which a node counts as DOWN. Default 3 periods.</summary>
    public int GraceMultiplier { get; init; } = 3;

    /// <summary>The most periods that a node gets in addition for having been late. Default 3.</summary>
    public int MaxSlackPeriods { get; init; } = 3;

    /// <summary>How long agents have to reconnect after this manager had no leader. Default: six periods.</summary>
    public TimeSpan? ReconnectGrace { get; init; }

    /// <summary>How often in a row a node may replace its session before the last one is as old as <see cref="RegistrationWindow"/>. Default 3.</summary>
    public int MaxRegistrations { get; init; } = 3;

    /// <summary>Age of a session after which replacing it is no repetition. Default 8 s.</summary>
    public TimeSpan RegistrationWindow { get; init; } = TimeSpan.FromSeconds(8);

    /// <summary>Time that a new session waits for a leader before its agent is sent to another manager. Default 2 s: an election takes less.</summary>
    public TimeSpan ElectionWaitTimeout { get; init; } = TimeSpan.FromSeconds(2);

    /// <summary>Time without a known leader after which agents are sent to other managers. Default 2.6 s: an election timeout and 2 s.</summary>
    public TimeSpan LeaderTimeout { get; init; } = TimeSpan.FromMilliseconds(2600);
}
