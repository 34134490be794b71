using System.Collections.Concurrent;
using SwarmOrleans.Contracts;
using SwarmOrleans.Orchestration.Objects;
using SwarmOrleans.Security;
using SwarmOrleans.Silo.Dispatching;
using SwarmOrleans.Store;

namespace SwarmOrleans.Silo.Streams;

/// <summary>Opens byte streams to agents, from any manager.</summary>
public interface INodeStreams
{
    /// <summary>A stream to the agent's handler for <paramref name="protocol"/>. Disposing it discards unsent frames, so a protocol ends with a reply from the agent.</summary>
    /// <exception cref="NodeStreamException">The agent is unreachable or does not support streams.</exception>
    Task<NodeStream> OpenAsync(string nodeId, string protocol, CancellationToken cancellationToken);
}

/// <summary>
/// Offers a stream in the node's session and waits for its agent to dial back, or relays through the manager that has the session. Every hop is a connection of
/// its own, so bulk data never queues in front of heartbeats or Raft.
/// </summary>
internal sealed class NodeStreamBroker(ISwarmStore store, DispatcherCore dispatcher, SecurityConfig security, IIdSource ids, TimeProvider time) : INodeStreams
{
    private static readonly TimeSpan AttachTimeout = TimeSpan.FromSeconds(15);

    private readonly ConcurrentDictionary<(string NodeId, string OfferId), TaskCompletionSource<NodeStream>> _offers = new();

    public Task<NodeStream> OpenAsync(string nodeId, string protocol, CancellationToken cancellationToken) =>
        OpenThroughAsync(store.Current.Find<NodeSession>(nodeId)?.ManagerId, nodeId, protocol, cancellationToken);

    public async Task<NodeStream> OpenThroughAsync(string? managerId, string nodeId, string protocol, CancellationToken cancellationToken)
    {
        var view = store.Current;
        if (!view.Find<Node>(nodeId).RunsSwarmd())
        {
            throw new NodeStreamException(
                $"{PeerName(nodeId)} does not support streams to agents: it is a stock engine, or not in the swarm");
        }

        var manager = view.Find<Manager>(managerId ?? "") ?? throw NotConnected(nodeId);
        return await (manager.Id == store.ManagerId
            ? OfferAsync(nodeId, protocol, cancellationToken)
            : security.DialAsync(manager.Addr, new StreamHello { Relay = new StreamTarget { NodeId = nodeId, Protocol = protocol } }, PeerName(nodeId), cancellationToken));
    }

    /// <summary>Opens a stream to an agent whose session this manager serves.</summary>
    public async Task<NodeStream> OfferAsync(string nodeId, string protocol, CancellationToken cancellationToken)
    {
        var offer = new StreamOffer { Id = ids.NewId(), Protocol = protocol };
        var attached = _offers[(nodeId, offer.Id)] = new(TaskCreationOptions.RunContinuationsAsynchronously);
        if (dispatcher.TryOfferStream(nodeId, offer))
        {
            await Task.WhenAny(attached.Task.WithinAsync(AttachTimeout, time, cancellationToken));
        }

        // Whoever removes the offer decides: a stream that has been attached must reach a caller who disposes it.
        if (!_offers.TryRemove((nodeId, offer.Id), out _))
        {
            return await attached.Task;
        }

        cancellationToken.ThrowIfCancellationRequested();
        throw NotConnected(nodeId);
    }

    /// <summary>Hands an agent's stream to the caller that waits for it; false if that node has no such offer.</summary>
    public bool TryAttach(string nodeId, string offerId, NodeStream stream) => _offers.TryRemove((nodeId, offerId), out var waiting) && waiting.TrySetResult(stream);

    public string PeerName(string nodeId) => $"node {store.Current.Find<Node>(nodeId)?.DisplayName() ?? nodeId}";

    private NodeStreamException NotConnected(string nodeId) => new($"{PeerName(nodeId)} is not responding", isTransient: true);
}
