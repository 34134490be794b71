using Grpc.Core;
using SwarmOrleans.Agent.Abstractions;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.Agent.TaskLogs;

/// <summary>The log broker over gRPC.</summary>
public sealed class GrpcLogClient(CallInvoker invoker) : ILogClient
{
    private readonly LogBroker.LogBrokerClient _client = new(invoker);

    /// <inheritdoc />
    public async IAsyncEnumerable<SubscriptionMessage> ListenAsync([System.Runtime.CompilerServices.EnumeratorCancellation] CancellationToken cancellationToken)
    {
        using var call = _client.ListenSubscriptions(new ListenSubscriptionsRequest(), cancellationToken: cancellationToken);
        await foreach (var message in call.ResponseStream.ReadAllAsync(cancellationToken))
        {
            yield return message;
        }
    }

    /// <inheritdoc />
    public async Task PublishAsync(IAsyncEnumerable<PublishLogsMessage> messages, CancellationToken cancellationToken)
    {
        using var call = _client.PublishLogs(cancellationToken: cancellationToken);
        await foreach (var message in messages.WithCancellation(cancellationToken))
        {
            await call.RequestStream.WriteAsync(message, cancellationToken);
        }

        await call.RequestStream.CompleteAsync();
        await call;
    }
}
