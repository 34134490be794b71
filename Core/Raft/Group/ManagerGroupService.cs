using Google.Protobuf;
using Grpc.Core;
using SwarmOrleans.Contracts;
using SwarmOrleans.Store;
using SwarmOrleans.Store.Log;

namespace SwarmOrleans.Raft.Group;

/// <summary>This manager's end of the calls between managers.</summary>
/// <param name="log">Its log.</param>
/// <param name="consumer">Its replica.</param>
/// <param name="keyring">What log and snapshots are encrypted with.</param>
/// <param name="placeOf">The place of a node among the managers.</param>
public sealed class ManagerGroupService(RaftLog log, ILogConsumer consumer, Keyring keyring, Func<string, int> placeOf) : ManagerGroup.ManagerGroupBase
{
    private const int PartLength = 1 << 18;

    /// <summary>Adds the parts of the manager's status that the log does not know.</summary>
    public Action<GetLeaderResponse>? AddStatus { get; init; }

    /// <inheritdoc />
    public override Task<ForwardResponse> Forward(ForwardRequest request, ServerCallContext context) =>
        Task.FromResult(new ForwardResponse { Queued = consumer.Submit([.. request.Commands.Select(c => c.Memory)]) });

    /// <inheritdoc />
    public override async Task<ReadIndexResponse> ReadIndex(ReadIndexRequest request, ServerCallContext context)
    {
        try
        {
            return new ReadIndexResponse { Index = await log.ReadIndexAsync(context.CancellationToken) };
        }
        catch (NotLeaderException e)
        {
            throw new RpcException(new Status(StatusCode.FailedPrecondition, e.Message));
        }
    }

    /// <inheritdoc />
    public override Task<GetTermResponse> GetTerm(GetTermRequest request, ServerCallContext context) =>
        Task.FromResult(new GetTermResponse { Term = log.EngineTerm, Withdrawn = log.IsWithdrawn });

    /// <inheritdoc />
    public override async Task PullSnapshot(
        PullSnapshotRequest request, IServerStreamWriter<PullSnapshotResponse> responseStream, ServerCallContext context)
    {
        FileStream file;
        try
        {
            file = log.OpenSnapshot(request.Index, request.Term);
        }
        catch (FileNotFoundException)
        {
            throw new RpcException(new Status(StatusCode.NotFound, $"the snapshot of entry {request.Index} is no longer available"));
        }

        await using (file)
        {
            file.Seek(request.Offset, SeekOrigin.Begin);
            var buffer = new byte[PartLength];
            int read;
            while ((read = await file.ReadAsync(buffer, context.CancellationToken)) > 0)
            {
                await responseStream.WriteAsync(new PullSnapshotResponse { Content = ByteString.CopyFrom(buffer, 0, read) }, context.CancellationToken);
            }
        }
    }

    /// <inheritdoc />
    public override Task<GetKeyringResponse> GetKeyring(GetKeyringRequest request, ServerCallContext context)
    {
        var response = new GetKeyringResponse { CurrentId = keyring.CurrentId };
        response.Keys.AddRange(keyring.Keys.Select(k => new GetKeyringResponse.Types.Key { Id = k.Key, Secret = ByteString.CopyFrom(k.Value) }));
        return Task.FromResult(response);
    }

    /// <inheritdoc />
    public override Task<GetLeaderResponse> GetLeader(GetLeaderRequest request, ServerCallContext context)
    {
        var leadership = log.Leadership;
        var response = new GetLeaderResponse
        {
            Addr = leadership.LeaderAddress ?? "",
            Term = leadership.Term,
            IsLeader = leadership.IsLeader,
            AppliedIndex = log.LastAppliedIndex,
            Members = { log.Members.Select(m => m.Address) },

            // A leader of 0.6.0 asks before it sends a long entry in parts.
            ReadsParts = true,
            Place = request.NodeId.Length > 0 ? placeOf(request.NodeId) : 0,
        };
        (response.LastLogTerm, response.LastLogIndex) = log.LastEntry;
        if (leadership.IsLeader)
        {
            response.Unreachable.AddRange(log.Members.Where(m => !m.IsReachable).Select(m => m.Address));
        }

        AddStatus?.Invoke(response);
        return Task.FromResult(response);
    }
}
