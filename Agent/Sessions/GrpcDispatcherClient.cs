using System.Runtime.CompilerServices;
using Grpc.Core;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.Agent;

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
        // Noted each time: who begins to look is told at once what was used since the last heartbeat.
        var usage = _machine.Look();
        var response = await BeatAsync(_isWatched ? usage : null);
        if (response.ReportUsage && !_isWatched && usage is not null)
        {
            response = await BeatAsync(usage);
        }

        _isWatched = response.ReportUsage;
        return response.Period.ToTimeSpan();

        async Task<HeartbeatResponse> BeatAsync(NodeUsage? usage) =>
            await _client.HeartbeatAsync(
                new HeartbeatRequest { SessionId = sessionId, Usage = usage, Conditions = conditions },
                cancellationToken: cancellationToken);
    }

    /// <inheritdoc />
    public async IAsyncEnumerable<AssignmentsMessage> AssignmentsAsync(
        string sessionId, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        using var call = _client.Assignments(new AssignmentsRequest { SessionId = sessionId }, cancellationToken: cancellationToken);
        await foreach (var message in call.ResponseStream.ReadAllAsync(cancellationToken))
        {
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
