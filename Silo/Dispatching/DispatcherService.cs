using Google.Protobuf;
using Google.Protobuf.WellKnownTypes;
using Grpc.Core;
using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Clusters;
using SwarmOrleans.Security;
using SwarmOrleans.Silo.Rpc;
using SwarmOrleans.Silo.Stats;

namespace SwarmOrleans.Silo.Dispatching;

/// <summary>The dispatcher over gRPC.</summary>
public sealed class DispatcherService(
    DispatcherCore core,
    SecurityConfig security,
    UsageTable usages,
    UsageCollector collector,
    SplitTracker? splits = null) : Dispatcher.DispatcherBase
{
    /// <inheritdoc />
    public override Task Session(SessionRequest request, IServerStreamWriter<SessionMessage> responseStream, ServerCallContext context) =>
        AgentCalls.AnswerAsync(() =>
        {
            AgentInput.Check(request.Description);
            AgentInput.CheckMachineStart(request.MachineStart);
            if (splits?.Includes(request.GroupId) == true && !CallerContext.IsLocal(context))
            {
                // This group would stop the tasks of the other, which the operator may want to keep (MGR-11).
                throw new DispatcherException(
                    DispatcherError.Unavailable, "the swarm is split, and this node stays with the other group");
            }

            if (request.Description is { } description)
            {
                description.IsEngine = CallerContext.IsEngine(context);
            }

            if (ProtocolLevels.IsTooOld(request.Description))
            {
                throw new DispatcherException(
                    DispatcherError.Unavailable, $"this node runs {OldVersions.Daemon}; {OldVersions.NodeRemedy}");
            }

            return AgentCalls.StreamAsync(
                core.SessionAsync(CallerContext.NodeIdOf(context, security), CallerContext.AddressOf(context), request, context.CancellationToken),
                responseStream,
                context);
        });

    /// <inheritdoc />
    public override Task<HeartbeatResponse> Heartbeat(HeartbeatRequest request, ServerCallContext context) => AgentCalls.AnswerAsync(() =>
    {
        var nodeId = CallerContext.NodeIdOf(context, security);
        if (request.UsageReport is not null)
        {
            collector.Add(nodeId, request.UsageReport);
        }
        else if (request.Usage is not null)
        {
            collector.Add(nodeId, new UsageReport { Host = request.Usage });
        }

        if (request.Conditions is not null)
        {
            core.NoteConditions(nodeId, request.SessionId, request.Conditions);
        }

        if (request.Listeners is not null)
        {
            core.NoteListeners(nodeId, request.SessionId, request.Listeners);
        }

        var period = core.Heartbeat(nodeId, request.SessionId, addsJitter: request.UsageReport is null);
        return Task.FromResult(new HeartbeatResponse
        {
            Period = Duration.FromTimeSpan(period),
            AcceptsUsageReport = core.AcceptsUsageReports,
            MaxBackoff = core.MaxBackoff,
            ReportUsage = usages.Note(nodeId, request.Usage),
        });
    });

    /// <inheritdoc />
    public override Task<UpdateTaskStatusResponse> UpdateTaskStatus(UpdateTaskStatusRequest request, ServerCallContext context) =>
        AgentCalls.AnswerAsync(async () =>
        {
            var node = CallerContext.NodeIdOf(context, security);
            await core.UpdateTaskStatusAsync(node, request.SessionId, AgentInput.Clean(request.Updates), context.CancellationToken);
            await core.ConfirmTasksAsync(node, request, context.CancellationToken);
            return new UpdateTaskStatusResponse();
        });

    /// <inheritdoc />
    public override Task<UpdateVolumeStatusResponse> UpdateVolumeStatus(UpdateVolumeStatusRequest request, ServerCallContext context) =>
        AgentCalls.AnswerAsync(async () =>
        {
            await core.UpdateVolumeStatusAsync(CallerContext.NodeIdOf(context, security), request, context.CancellationToken);
            return new UpdateVolumeStatusResponse();
        });

    /// <inheritdoc />
    public override Task Assignments(AssignmentsRequest request, IServerStreamWriter<AssignmentsMessage> responseStream, ServerCallContext context) =>
        AgentCalls.StreamAsync(
            core.AssignmentsAsync(CallerContext.NodeIdOf(context, security), request, context.CancellationToken),
            responseStream,
            context,
            Release);

    /// <inheritdoc />
    public override Task Tasks(TasksRequest request, IServerStreamWriter<TasksMessage> responseStream, ServerCallContext context) =>
        AgentCalls.StreamAsync(core.TasksAsync(CallerContext.NodeIdOf(context, security), request.SessionId, context.CancellationToken), responseStream, context);

    // An idle stream holds on to its last message, which may list every node of the swarm.
    private static void Release(AssignmentsMessage sent)
    {
        sent.PackedChanges = ByteString.Empty;
        sent.Changes.Clear();
        sent.Changes.Capacity = 0;
    }
}
