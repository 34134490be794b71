using Google.Protobuf.WellKnownTypes;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.Agent.Abstractions;

/// <summary>An agent's calls to a manager's dispatcher. gRPC in production, a simulated network in tests.</summary>
public interface IDispatcherClient
{
    /// <summary>Opens or resumes the node's session; the first message carries its id.</summary>
    IAsyncEnumerable<SessionMessage> SessionAsync(SessionRequest request, CancellationToken cancellationToken);

    /// <summary>Says that the node lives; answers the time to the next call.</summary>
    Task<TimeSpan> HeartbeatAsync(string sessionId, CancellationToken cancellationToken);

    /// <summary>The same, with the node's conditions; null leaves the stored ones as they are.</summary>
    Task<TimeSpan> HeartbeatAsync(
        string sessionId, NodeConditionReport? conditions, CancellationToken cancellationToken) =>
        HeartbeatAsync(sessionId, cancellationToken);

    /// <summary>The same, with all that a heartbeat can carry.</summary>
    async Task<HeartbeatResponse> HeartbeatAsync(HeartbeatRequest request, CancellationToken cancellationToken)
    {
        var period = await HeartbeatAsync(request.SessionId, request.Conditions, cancellationToken);
        return new HeartbeatResponse { Period = Duration.FromTimeSpan(period) };
    }

    /// <summary>What the node should run: first all of it, then changes.</summary>
    IAsyncEnumerable<AssignmentsMessage> AssignmentsAsync(string sessionId, CancellationToken cancellationToken);

    /// <summary>The same, without the network items that the agent has already, if the manager knows those.</summary>
    IAsyncEnumerable<AssignmentsMessage> AssignmentsAsync(
        AssignmentsRequest request, CancellationToken cancellationToken)
    {
        return AssignmentsAsync(request.SessionId, cancellationToken);
    }

    /// <summary>Reports states that tasks have reached.</summary>
    Task UpdateTaskStatusAsync(UpdateTaskStatusRequest request, CancellationToken cancellationToken);

    /// <summary>Confirms that cluster volumes are unmounted.</summary>
    Task UpdateVolumeStatusAsync(UpdateVolumeStatusRequest request, CancellationToken cancellationToken);
}

/// <summary>The managers that an agent can turn to.</summary>
public interface IManagerSource
{
    /// <summary>A manager to try, by weight; null while none is known.</summary>
    IManagerLink? Pick();

    /// <summary>The managers as one of them lists them; others are forgotten.</summary>
    void Observe(IReadOnlyList<WeightedPeer> managers);

    /// <summary>A session with that manager ended by an error.</summary>
    void ReportFailure(IManagerLink link);
}

/// <summary>A connection to one manager.</summary>
public interface IManagerLink : IAsyncDisposable
{
    /// <summary>host:port, for the log.</summary>
    string Address { get; }

    /// <summary>Its dispatcher.</summary>
    IDispatcherClient Dispatcher { get; }

    /// <summary>Calls to it beyond the dispatcher's; null where there are none.</summary>
    Grpc.Core.CallInvoker? Invoker => null;

    /// <summary>Its answers to the volume guard; null where there are none.</summary>
    IGuardClient? Guard => Invoker is { } invoker ? new GrpcGuardClient(invoker) : null;

    /// <summary>Accepts its offer of a stream, on a new connection.</summary>
    Task<NodeStream> AttachAsync(StreamOffer offer, CancellationToken cancellationToken) => throw new NodeStreamException("this link has no streams");

    /// <summary>Its log broker; null where nobody reads logs.</summary>
    ILogClient? Logs => null;
}
