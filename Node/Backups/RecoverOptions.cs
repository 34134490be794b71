using System.Net;
using Google.Protobuf.WellKnownTypes;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.Daemon.Recovering;

/// <summary>What <c>swarmd recover</c> was told.</summary>
internal sealed class RecoverOptions
{
    public required TargetAccess Access { get; init; }

    public required string Password { get; init; }

    public required string StateDirectory { get; init; }

    /// <summary>Null for swarmd's default.</summary>
    public required IPEndPoint? Advertise { get; init; }

    public required Duration NodeWait { get; init; }

    public required Timestamp? Before { get; init; }

    /// <summary>The services and stacks to start; null for a real recovery.</summary>
    public required IReadOnlyList<string>? Rehearsed { get; init; }

    public bool IsDryRun { get; init; }

    /// <summary>The output is lines of NAME=VALUE.</summary>
    public bool PrintsFields { get; init; }

    /// <summary>The arguments that decide what is staged. A command with the same ones resumes.</summary>
    public required string Arguments { get; init; }
}
