using System.Runtime.CompilerServices;
using Google.Protobuf;
using Grpc.Core;
using SwarmOrleans.Agent.Abstractions;
using SwarmOrleans.Agent.History;
using SwarmOrleans.Agent.Tasks;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.Agent.Sessions;

/// <summary>The dispatcher over gRPC.</summary>
public sealed class GrpcDispatcherClient(CallInvoker invoker) : IDispatcherClient
{
    private static readonly TaskStarts Starts = new();
    private readonly Dispatcher.DispatcherClient _client = new(invoker);

    private readonly MachineUsage _machine = new(File.ReadAllText);
    private bool _isWatched;

    /// <inheritdoc />
    public async IAsyncEnumerable<SessionMessage> SessionAsync(SessionRequest request, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        using var call = _client.Session(request, cancellationToken: cancellationToken);
        await foreach (var message in call.ResponseStream.ReadAllAsync(cancellationToken))
        {
            yield return message;
        }
    }

    /// <inheritdoc />
    public Task<TimeSpan> HeartbeatAsync(string sessionId, CancellationToken cancellationToken) =>
        HeartbeatAsync(sessionId, conditions: null, cancellationToken);

    /// <inheritdoc />
    public async Task<TimeSpan> HeartbeatAsync(
        string sessionId, NodeConditionReport? conditions, CancellationToken cancellationToken)
    {
        var request = new HeartbeatRequest { SessionId = sessionId, Conditions = conditions };
        return (await HeartbeatAsync(request, cancellationToken)).Period.ToTimeSpan();
    }

    /// <inheritdoc />
    public async Task<HeartbeatResponse> HeartbeatAsync(HeartbeatRequest request, CancellationToken cancellationToken)
    {
        // Noted each time: who begins to look is told at once what was used since the last heartbeat.
        var usage = _machine.Look();
        request.Usage = _isWatched ? usage : null;
        var response = await _client.HeartbeatAsync(request, cancellationToken: cancellationToken);
        if (response.ReportUsage && !_isWatched && usage is not null)
        {
            // The counters of a usage report must not arrive twice.
            var again = new HeartbeatRequest(request) { Usage = usage, UsageReport = null };
            response = await _client.HeartbeatAsync(again, cancellationToken: cancellationToken);
        }

        _isWatched = response.ReportUsage;
        return response;
    }

    /// <inheritdoc />
    public IAsyncEnumerable<AssignmentsMessage> AssignmentsAsync(
        string sessionId, CancellationToken cancellationToken) =>
        AssignmentsAsync(new AssignmentsRequest { SessionId = sessionId }, cancellationToken);

    /// <inheritdoc />
    public async IAsyncEnumerable<AssignmentsMessage> AssignmentsAsync(
        AssignmentsRequest request, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        var packed = new AssignmentsRequest(request) { AcceptsPackedChanges = true };
        using var call = _client.Assignments(packed, cancellationToken: cancellationToken);
        await foreach (var message in call.ResponseStream.ReadAllAsync(cancellationToken))
        {
            message.MergeFrom(message.PackedChanges);
            message.PackedChanges = ByteString.Empty;
            Starts.Follow(message);
            yield return message;
        }
    }

    /// <inheritdoc />
    public async Task UpdateVolumeStatusAsync(UpdateVolumeStatusRequest request, CancellationToken cancellationToken) =>
        await _client.UpdateVolumeStatusAsync(request, cancellationToken: cancellationToken);

    /// <inheritdoc />
    public async Task UpdateTaskStatusAsync(UpdateTaskStatusRequest request, CancellationToken cancellationToken)
    {
        Starts.Follow(request);
        await _client.UpdateTaskStatusAsync(request, cancellationToken: cancellationToken);
    }
}
