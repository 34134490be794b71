using Grpc.Core;
using SwarmOrleans.Contracts;
using SwarmOrleans.Security;
using SwarmOrleans.Silo.Streams;

namespace SwarmOrleans.Silo.Rpc;

/// <summary>Streams to agents over gRPC.</summary>
internal sealed class NodeStreamService(NodeStreamBroker broker, SecurityConfig security) : NodeStreams.NodeStreamsBase
{
    public override Task Open(IAsyncStreamReader<StreamFrame> requestStream, IServerStreamWriter<StreamFrame> responseStream, ServerCallContext context) =>
        StreamCalls.ServeAsync(requestStream, responseStream, context, async (caller, cancellationToken) =>
        {
            var target = await caller.ReceiveAsync<StreamTarget>(cancellationToken);
            using var agent = await broker.OfferAsync(target.NodeId, target.Protocol, cancellationToken);
            await LoopGroup.RunAsync(cancellationToken, stop => ForwardAsync(caller, agent, stop), stop => ForwardAsync(agent, caller, stop));
        });

    public override async Task Attach(IAsyncStreamReader<StreamFrame> requestStream, IServerStreamWriter<StreamFrame> responseStream, ServerCallContext context)
    {
        var (nodeId, closed) = (CallerContext.NodeIdOf(context, security), new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously));
        var stream = new NodeStream(broker.PeerName(nodeId), requestStream, responseStream, () => closed.TrySetResult());
        var offer = await UseCaseErrors.AnswerAsync(() => stream.ReceiveAsync<StreamOffer>(context.CancellationToken));
        if (!broker.TryAttach(nodeId, offer.Id, stream))
        {
            throw new RpcException(new Status(StatusCode.NotFound, "the stream offer has expired"));
        }

        // The call must outlive every use of its reader and writer, even if the agent has gone.
        await closed.Task;
    }

    private static async Task ForwardAsync(NodeStream from, NodeStream to, CancellationToken cancellationToken)
    {
        while (await from.ReadFrameAsync(cancellationToken) is { } frame)
        {
            await to.WriteFrameAsync(frame, cancellationToken);
        }
    }
}
