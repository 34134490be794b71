using System.Net;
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

    /// <summary>IP address at which the node receives VXLAN traffic; empty for the one that its managers see.</summary>
    public string Address { get; init; } = "";

    /// <summary>True if no operator has chosen <see cref="Address"/>.</summary>
    public bool IsAddressDetected { get; init; }

    /// <summary>The manager's IP address that the node dialed when it joined; empty if that is unknown.</summary>
    public string JoinAddress { get; init; } = "";

    /// <summary>UDP port at <see cref="Address"/>; 0 for the cluster's.</summary>
    public uint Port { get; init; }

    /// <summary>Gets a node's ID and address when the path to it changes.</summary>
    public Action<string, IPAddress>? OnPeerAddress { get; init; }

    /// <summary>Clock.</summary>
    public TimeProvider TimeProvider { get; init; } = TimeProvider.System;

    /// <summary>Log.</summary>
    public ILogger Logger { get; init; } = NullLogger.Instance;
}
