using Grpc.Core;
using SwarmOrleans.Raft;

namespace SwarmOrleans.Silo.Group;

/// <summary>
/// This manager's Raft log and its members. The API starts before them, since the log's peers come in through it.
/// </summary>
internal sealed class RaftGroup(TimeProvider time)
{
    public DateTimeOffset StartedAt { get; } = time.GetUtcNow();

    /// <summary>Null while the manager starts.</summary>
    public RaftLog? Log { get; private set; }

    /// <summary>Null while the manager starts.</summary>
    public GroupMembers? Members { get; private set; }

    /// <summary>This manager has a new address, and waits for a leader before it opens its log.</summary>
    public bool HasMoved { get; set; }

    public void Attach(RaftLog log, GroupMembers members)
    {
        Log = log;
        Members = members;
    }

    /// <exception cref="RpcException">The manager is starting.</exception>
    public RaftLog RequireLog() => Log ?? throw Starting();

    /// <exception cref="RpcException">The manager is starting.</exception>
    public GroupMembers RequireMembers() => Members ?? throw Starting();

    private static RpcException Starting() => new(new Status(StatusCode.Unavailable, "this manager is starting"));
}
