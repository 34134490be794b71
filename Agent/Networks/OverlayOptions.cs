using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;

namespace SwarmOrleans.Agent.Networks;

/// <summary>Settings of a node's overlay networking.</summary>
public sealed class OverlayOptions
{
    /// <summary>This node.</summary>
    public required string NodeId { get; init; }

    /// <summary>The node's state directory.</summary>
    public required string StateDirectory { get; init; }

    /// <summary>IPv4 address at which the node receives VXLAN traffic; empty for the one that its managers see.</summary>
    public string Address { get; init; } = "";

    /// <summary>UDP port there; 0 for the cluster's.</summary>
    public uint Port { get; init; }

    /// <summary>Clock.</summary>
    public TimeProvider TimeProvider { get; init; } = TimeProvider.System;

    /// <summary>Log.</summary>
    public ILogger Logger { get; init; } = NullLogger.Instance;
}
