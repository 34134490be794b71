using Grpc.Core;

namespace SwarmOrleans.Silo.Dispatching;

/// <summary>Error mapping and stream handling for agents' RPCs.</summary>
internal static class AgentCalls
{
    /// <summary>Sends the messages until they end or the caller has gone.</summary>
    public static Task<bool> StreamAsync<T>(
        IAsyncEnumerable<T> messages,
        IServerStreamWriter<T> stream,
        ServerCallContext context,
        Action<T>? sent = null) =>
        AnswerAsync(async () =>
        {
            try
            {
                await foreach (var message in messages)
                {
                    await stream.WriteAsync(message, context.CancellationToken);
                    sent?.Invoke(message);
                }
            }
            catch (OperationCanceledException) when (context.CancellationToken.IsCancellationRequested)
            {
                // The agent has gone.
            }

            return true;
        });

    /// <summary>The call's answer, or its refusal as a status.</summary>
    public static async Task<T> AnswerAsync<T>(Func<Task<T>> call)
    {
        try
        {
            return await call();
        }
        catch (DispatcherException e)
        {
            throw new RpcException(new Status(Enum.Parse<StatusCode>(e.Error.ToString()), e.Message));
        }
    }
}
