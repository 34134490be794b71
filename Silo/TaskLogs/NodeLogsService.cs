using Grpc.Core;
using SwarmOrleans.Contracts;
using SwarmOrleans.Silo.Dispatching;

namespace SwarmOrleans.Silo.TaskLogs;

/// <summary>Other managers read logs of the nodes that are connected to this one.</summary>
public sealed class NodeLogsService(LogRelay relay) : NodeLogs.NodeLogsBase
{
    /// <inheritdoc />
    public override Task ReadNodeLogs(NodeLogsRequest request, IServerStreamWriter<SubscribeLogsMessage> responseStream, ServerCallContext context)
    {
        var messages = relay.ReadAsync(request, context.CancellationToken).Select(m => new SubscribeLogsMessage { Messages = { m } });
        return AgentCalls.StreamAsync(messages, responseStream, context);
    }
}
