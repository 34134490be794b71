using System.Net;
using System.Net.Sockets;

namespace SwarmOrleans.EngineApi;

/// <summary>The settings of the API.</summary>
public sealed record EngineApiOptions
{
    /// <summary>Paths of the unix sockets to listen on.</summary>
    public IReadOnlyList<string> Sockets { get; init; } = [];

    /// <summary>The only socket of <see cref="Sockets"/>, if the caller has bound it.</summary>
    public Socket? BoundSocket { get; init; }

    /// <summary>Where to listen for clients that come over the network with a login.</summary>
    public IReadOnlyList<IPEndPoint> Addresses { get; init; } = [];

    /// <summary>Host names and addresses by which those clients reach this server.</summary>
    public IReadOnlyList<string> Names { get; init; } = [];

    /// <summary>Socket of the engine that gets what is no business of the swarm; null for none.</summary>
    public string? EngineSocket { get; init; }

    /// <summary>Registries, host:port, that may be asked without TLS. Those on this machine always may.</summary>
    public IReadOnlyList<string> PlainRegistries { get; init; } = [];

    /// <summary>Chance for names of services that are created without one.</summary>
    public required Random Random { get; init; }

    /// <summary>Clock.</summary>
    public TimeProvider Time { get; init; } = TimeProvider.System;
}
