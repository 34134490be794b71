using Google.Protobuf;
using Grpc.Core;
using SwarmOrleans.Contracts;
using SwarmOrleans.Store.Log;

namespace SwarmOrleans.Raft.Group;

/// <summary>Calls to other managers of the group.</summary>
internal sealed class GroupClient(Func<string, CallInvoker> peers)
{
    // A slow link's. What is long takes its time.
    private const double BytesPerSecond = 1 << 20;
    private static readonly TimeSpan CallTimeout = TimeSpan.FromSeconds(2);

    public async Task ForwardAsync(string address, IReadOnlyList<ReadOnlyMemory<byte>> commands, CancellationToken cancellationToken)
    {
        var request = new ForwardRequest();
        foreach (var command in commands)
        {
            request.Commands.Add(UnsafeByteOperations.UnsafeWrap(command));
        }

        var response = await CallAsync(address, c => c.ForwardAsync(request, Options(cancellationToken, request.CalculateSize())));
        if (!response.Queued)
        {
            throw new NotLeaderException($"{address} is not the leader, or its queue is full");
        }
    }

    public async Task<long> ReadIndexAsync(string address, CancellationToken cancellationToken) =>
        (await CallAsync(address, c => c.ReadIndexAsync(new ReadIndexRequest(), Options(cancellationToken)))).Index;

    /// <summary>The term that the manager's log is in; null when it does not answer within <paramref name="timeout"/>.</summary>
    public async Task<GetTermResponse?> GetTermAsync(string address, TimeSpan timeout, CancellationToken cancellationToken)
    {
        var deadline = TimeProvider.System.GetUtcNow().UtcDateTime + timeout;
        try
        {
            return await CallAsync(
                address,
                c => c.GetTermAsync(new GetTermRequest(), deadline: deadline, cancellationToken: cancellationToken));
        }
        catch (NotLeaderException)
        {
            return null;
        }
    }

    /// <summary>Who leads, as that manager knows it, and what it has applied.</summary>
    public Task<GetLeaderResponse> GetLeaderAsync(string address, CancellationToken cancellationToken) =>
        CallAsync(address, c => c.GetLeaderAsync(new GetLeaderRequest(), Options(cancellationToken)));

    public async Task PullSnapshotAsync(string address, long index, long term, long offset, Stream destination, CancellationToken cancellationToken)
    {
        var client = new ManagerGroup.ManagerGroupClient(peers(address));
        using var call = client.PullSnapshot(
            new PullSnapshotRequest { Index = index, Term = term, Offset = offset }, cancellationToken: cancellationToken);
        await foreach (var part in call.ResponseStream.ReadAllAsync(cancellationToken))
        {
            await destination.WriteAsync(part.Content.Memory, cancellationToken);
        }
    }

    private static CallOptions Options(CancellationToken cancellationToken, int bytes = 0) => new(
        deadline: TimeProvider.System.GetUtcNow().UtcDateTime + CallTimeout + TimeSpan.FromSeconds(bytes / BytesPerSecond), cancellationToken: cancellationToken);

    private async Task<T> CallAsync<T>(string address, Func<ManagerGroup.ManagerGroupClient, AsyncUnaryCall<T>> call)
    {
        try
        {
            return await call(new ManagerGroup.ManagerGroupClient(peers(address)));
        }
        catch (RpcException e)
        {
            // A call that its caller gave up says so in words of its own.
            throw e.StatusCode == StatusCode.Cancelled
                ? new OperationCanceledException(e.Status.Detail, e)
                : new NotLeaderException($"request to {address} failed: {e.Status.Detail}", e);
        }
    }
}
