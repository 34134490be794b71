using Grpc.Core;
using SwarmOrleans.Contracts;
using SwarmOrleans.Security;
using SwarmOrleans.Silo.Dispatching;
using SwarmOrleans.Silo.Rpc;

namespace SwarmOrleans.Silo.TaskLogs;

/// <summary>Sends log subscriptions to agents and receives their logs.</summary>
public sealed class LogBrokerService(LogRelay relay, DispatcherCore dispatcher, SecurityConfig security) : LogBroker.LogBrokerBase
{
    /// <inheritdoc />
    public override Task ListenSubscriptions(
        ListenSubscriptionsRequest request, IServerStreamWriter<SubscriptionMessage> responseStream, ServerCallContext context) => AgentCalls.AnswerAsync(() =>
        {
            var node = CallerContext.NodeIdOf(context, security);
            var messages = relay.ListenAsync(node, dispatcher.EndOfSession(node), context.CancellationToken);
            return AgentCalls.StreamAsync(messages, responseStream, context);
        });

    /// <inheritdoc />
    public override Task<PublishLogsResponse> PublishLogs(IAsyncStreamReader<PublishLogsMessage> requestStream, ServerCallContext context) =>
        AgentCalls.AnswerAsync(async () =>
        {
            try
            {
                await relay.PublishAsync(
                    CallerContext.NodeIdOf(context, security), requestStream.ReadAllAsync(context.CancellationToken), context.CancellationToken);
            }
            catch (Exception e) when (e is IOException or OperationCanceledException)
            {
                throw new DispatcherException(DispatcherError.Aborted, "the log stream was interrupted");
            }

            return new PublishLogsResponse();
        });
}
