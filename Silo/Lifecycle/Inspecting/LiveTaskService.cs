using Grpc.Core;
using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Calls;
using SwarmOrleans.Silo.Rpc;

namespace SwarmOrleans.Silo.Lifecycle;

/// <summary>Live views of tasks over gRPC.</summary>
internal sealed class LiveTaskService(LiveTaskReader reader) : LiveTasks.LiveTasksBase
{
    public override Task<LiveTask> GetLiveTask(LiveTaskRequest request, ServerCallContext context) =>
        ReadAsync(request, requiresProcesses: false, context);

    public override Task<LiveTask> ListTaskProcesses(LiveTaskRequest request, ServerCallContext context) =>
        ReadAsync(request, requiresProcesses: true, context);

    private Task<LiveTask> ReadAsync(LiveTaskRequest request, bool requiresProcesses, ServerCallContext context)
    {
        // Of the nodes, only managers are admitted.
        var user = CallerContext.UserOf(context) ?? Caller.Local;
        return UseCaseErrors.AnswerAsync(
            () => reader.ReadAsync(request.TaskId, user, requiresProcesses, context.CancellationToken));
    }
}
