using Grpc.Core;
using Grpc.Core.Interceptors;

namespace SwarmOrleans.Daemon.DockerApi;

/// <summary>Sends control and watch calls directly to the manager in this process. Other calls, and all calls while it is not ready, use the control socket.</summary>
internal sealed class InProcessCallInterceptor(LocalNode self) : Interceptor
{
    public override AsyncUnaryCall<TResponse> AsyncUnaryCall<TRequest, TResponse>(
        TRequest request, ClientInterceptorContext<TRequest, TResponse> context, AsyncUnaryCallContinuation<TRequest, TResponse> continuation) =>
        self.Manager is { } manager && manager.Has(context.Method.FullName)
            ? manager.Call(context.Method, context.Options, request)
            : continuation(request, context);

    public override AsyncServerStreamingCall<TResponse> AsyncServerStreamingCall<TRequest, TResponse>(
        TRequest request, ClientInterceptorContext<TRequest, TResponse> context, AsyncServerStreamingCallContinuation<TRequest, TResponse> continuation) =>
        self.Manager is { } manager && manager.Has(context.Method.FullName)
            ? manager.Follow(context.Method, context.Options, request)
            : continuation(request, context);
}
