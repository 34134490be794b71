using SwarmOrleans.Contracts;
using SwarmOrleans.Security;
using SwarmOrleans.Silo.Group;
using SwarmOrleans.Store;

namespace SwarmOrleans.Silo.Streams;

/// <summary>Serves incoming stream connections. Any node may attach to an offer made to it; only a current manager may ask for a relay.</summary>
internal sealed class StreamEndpoint(NodeStreamBroker broker, ISwarmStore store, TimeProvider time)
{
    private static readonly TimeSpan HelloTimeout = TimeSpan.FromSeconds(10);

    /// <summary>Returns when the connection may be closed.</summary>
    public async Task ServeAsync(Stream connection, PeerIdentity peer, CancellationToken cancellationToken)
    {
        var closed = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        using var stream = NodeStream.Over(connection, broker.PeerName(peer.NodeId), time, () => closed.TrySetResult());
        using var timeout = new CancellationTokenSource(HelloTimeout, time);
        try
        {
            switch (PeerRules.IsRemoved(store.Current, peer.NodeId) ? null : await stream.ReceiveAsync<StreamHello>(timeout.Token))
            {
                case { Attach: { } offer } when broker.TryAttach(peer.NodeId, offer.Id, stream):
                    await closed.Task;
                    break;
                case { Relay: { } target } when peer.Role == NodeRole.Manager && store.Current.Find<Manager>(peer.NodeId) is not null:
                    await RelayAsync(stream, target, cancellationToken);
                    break;
            }
        }
        catch (Exception e) when (e is NodeStreamException or OperationCanceledException)
        {
            // Both ends see the stream close.
        }
    }

    private async Task RelayAsync(NodeStream caller, StreamTarget target, CancellationToken cancellationToken)
    {
        using var agent = await broker.OfferAsync(target.NodeId, target.Protocol, cancellationToken);
        await LoopGroup.RunAsync(cancellationToken, stop => caller.ForwardToAsync(agent, stop), stop => agent.ForwardToAsync(caller, stop));
    }
}
