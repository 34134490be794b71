using Grpc.Core;
using SwarmOrleans.Contracts;
using SwarmOrleans.Silo.Rpc;
using Action = SwarmOrleans.Contracts.ExecRequest.ActionOneofCase;

namespace SwarmOrleans.Silo.Exec;

/// <summary>Sessions in tasks over gRPC.</summary>
internal sealed class TaskExecService(ExecSessions sessions) : TaskExec.TaskExecBase
{
    public override Task Exec(IAsyncStreamReader<StreamFrame> requestStream, IServerStreamWriter<StreamFrame> responseStream, ServerCallContext context) =>
        ServeAsync(Action.Exec, requestStream, responseStream, context);

    public override Task Run(IAsyncStreamReader<StreamFrame> requestStream, IServerStreamWriter<StreamFrame> responseStream, ServerCallContext context) =>
        ServeAsync(Action.Run, requestStream, responseStream, context);

    public override Task Copy(IAsyncStreamReader<StreamFrame> requestStream, IServerStreamWriter<StreamFrame> responseStream, ServerCallContext context) =>
        ServeAsync(Action.Copy, requestStream, responseStream, context);

    public override Task PortForward(IAsyncStreamReader<StreamFrame> requestStream, IServerStreamWriter<StreamFrame> responseStream, ServerCallContext context) =>
        ServeAsync(Action.PortForward, requestStream, responseStream, context);

    private Task ServeAsync(Action action, IAsyncStreamReader<StreamFrame> requests, IServerStreamWriter<StreamFrame> responses, ServerCallContext context) =>
        StreamCalls.ServeAsync(requests, responses, context, (client, stop) => sessions.ServeAsync(action, client, stop));
}
