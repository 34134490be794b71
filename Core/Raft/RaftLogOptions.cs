using System.Net;
using Grpc.Core;
using Microsoft.AspNetCore.Connections;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;
using SwarmOrleans.Raft.Transport;
using SwarmOrleans.Store;
using SwarmOrleans.Store.Log;

namespace SwarmOrleans.Raft;

/// <summary>Configuration of a <see cref="RaftLog"/>.</summary>
public sealed class RaftLogOptions
{
    /// <summary>The default of <see cref="ElectionTimeoutMs"/>.</summary>
    public const int DefaultElectionTimeoutMs = 300;

    /// <summary>Directory of the log; the folders <c>journal</c>, <c>log</c> (term and vote) and <c>snapshots</c> and the files of the guard are made in it.</summary>
    public required string Directory { get; init; }

    /// <summary>The endpoint that other managers dial: this member's identity in the group.</summary>
    public required IPEndPoint Address { get; init; }

    /// <summary>True on the first manager of a cluster that has no log yet: it becomes a group of one.</summary>
    public bool Bootstrap { get; init; }

    /// <summary>True to go on alone with what the log holds, after the other members are lost.</summary>
    public bool ForceNewGroup { get; init; }

    /// <summary>The replica that entries are applied to.</summary>
    public required ILogConsumer Consumer { get; init; }

    /// <summary>Where connections of other members come in.</summary>
    public required RaftListener Listener { get; init; }

    /// <summary>How other members are dialled.</summary>
    public required IConnectionFactory Connector { get; init; }

    /// <summary>gRPC to the manager with that host:port.</summary>
    public required Func<string, CallInvoker> Peers { get; init; }

    /// <summary>
    /// Gives the consumer the key with that number, which something that this member has to read is encrypted with; throws when nobody has it, and this
    /// member stops.
    /// </summary>
    public Func<int, CancellationToken, Task> ObtainKey { get; init; } = (id, _) => Task.FromException(new UnknownKeyException(id));

    /// <summary>A follower stands for election after this time without a leader, and a sixth of it more for each <see cref="Place"/>. Default 300 ms.</summary>
    public int ElectionTimeoutMs { get; init; } = DefaultElectionTimeoutMs;

    /// <summary>True to apply <see cref="ElectionTimeoutMs"/> only to a leader that has closed its connection. Silence then has an adaptive timeout.</summary>
    public bool AdaptsTimeouts { get; init; }

    /// <summary>Whether the member at host:port has a connection open to this one.</summary>
    public Func<string, bool> IsConnectedFrom { get; init; } = _ => false;

    /// <summary>Place among the members, from 0. Better no two have the same: when they stand for election at once, they take each other's votes.</summary>
    public int Place { get; init; }

    /// <summary>Log bytes after which a snapshot is taken; more for a large state. Default 16 MiB.</summary>
    public long SnapshotBytes { get; init; } = 16 << 20;

    /// <summary>Receives the engine's and the adapter's log.</summary>
    public ILoggerFactory LoggerFactory { get; init; } = NullLoggerFactory.Instance;

    internal LogPaths Paths => new(Directory);
}
