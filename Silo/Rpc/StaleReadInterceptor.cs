using Grpc.Core;
using Grpc.Core.Interceptors;
using SwarmOrleans.Silo.Serving;

namespace SwarmOrleans.Silo.Rpc;

/// <summary>Allows stale reads on request when there is no leader, and marks the response.</summary>
public sealed class StaleReadInterceptor : Interceptor
{
    /// <inheritdoc />
    public override Task<TResponse> UnaryServerHandler<TRequest, TResponse>(
        TRequest request, ServerCallContext context, UnaryServerMethod<TRequest, TResponse> continuation) =>
        context.GetHttpContext().Request.Headers.ContainsKey(StaleRead.Header) ? AnswerAsync(request, context, continuation) : continuation(request, context);

    private static async Task<TResponse> AnswerAsync<TRequest, TResponse>(
        TRequest request, ServerCallContext context, UnaryServerMethod<TRequest, TResponse> continuation)
        where TRequest : class
        where TResponse : class
    {
        var read = StaleRead.Begin();
        var response = await continuation(request, context);
        if (read.Happened)
        {
            var age = (long)read.MinimumAge.TotalSeconds;
            context.ResponseTrailers.Add(
                StaleRead.Header, $"this manager has no leader: this is at least {age} s old, and may be out of date");
        }

        return response;
    }
}
