using Grpc.Core;
using SwarmOrleans.Silo.Rpc;
using SwarmOrleans.Silo.Users;
using ControlRpc = SwarmOrleans.Contracts.Control;
using WatchRpc = SwarmOrleans.Contracts.Watch;

namespace SwarmOrleans.Silo.ControlApi;

/// <summary>In-process access to the control and watch APIs, with the control socket's checks and no serialization. Objects in responses are frozen.</summary>
public sealed class LocalApi
{
    private readonly CallGuard _guard;
    private readonly CancellationToken _stopped;
    private readonly Dictionary<string, Delegate> _methods = [];

    /// <param name="control">Is called.</param>
    /// <param name="watch">Is called, too.</param>
    /// <param name="guard">Checks the calls.</param>
    /// <param name="stopped">Cancels pending calls when the manager stops.</param>
    public LocalApi(ControlService control, WatchService watch, CallGuard guard, CancellationToken stopped)
    {
        (_guard, _stopped) = (guard, stopped);
        var binder = new Binder(_methods);
        ControlRpc.BindService(binder, control);
        WatchRpc.BindService(binder, watch);
    }

    /// <summary>Whether a method, named as gRPC names it, can be called here.</summary>
    public bool Has(string method) => _methods.ContainsKey(method);

    /// <summary>Calls a method that answers once.</summary>
    public AsyncUnaryCall<TResponse> Call<TRequest, TResponse>(Method<TRequest, TResponse> method, CallOptions options, TRequest request)
        where TRequest : class
        where TResponse : class
    {
        var context = new LocalCallContext(method.FullName, options, options.CancellationToken);
        return new AsyncUnaryCall<TResponse>(
            WhileServingAsync(_guard.UnaryServerHandler(request, context, (UnaryServerMethod<TRequest, TResponse>)_methods[method.FullName])),
            Task.FromResult<Metadata>([]),
            () => context.Status,
            () => context.ResponseTrailers,
            () => { });
    }

    /// <summary>Calls a method that answers as long as the caller reads.</summary>
    public AsyncServerStreamingCall<TResponse> Follow<TRequest, TResponse>(Method<TRequest, TResponse> method, CallOptions options, TRequest request)
        where TRequest : class
        where TResponse : class
    {
        var ending = CancellationTokenSource.CreateLinkedTokenSource(options.CancellationToken, _stopped);
        var context = new LocalCallContext(method.FullName, options, ending.Token);
        var stream = new LocalStream<TResponse>();
        _ = AnswerAsync();
        return new AsyncServerStreamingCall<TResponse>(
            stream,
            Task.FromResult<Metadata>([]),
            () => context.Status,
            () => context.ResponseTrailers,
            () =>
            {
                ending.Cancel();
                ending.Dispose();
            });

        async Task AnswerAsync()
        {
            try
            {
                await WhileServingAsync(EndAsync());
                stream.End(null);
            }
            catch (Exception e)
            {
                stream.End(e);
            }
        }

        async Task<bool> EndAsync()
        {
            await _guard.ServerStreamingServerHandler(request, stream, context, (ServerStreamingServerMethod<TRequest, TResponse>)_methods[method.FullName]);
            return true;
        }
    }

    private async Task<T> WhileServingAsync<T>(Task<T> answer)
    {
        try
        {
            return await answer.WaitAsync(_stopped);
        }
        catch (OperationCanceledException) when (_stopped.IsCancellationRequested)
        {
            throw new RpcException(new Status(StatusCode.Unavailable, "this manager is stopping"));
        }
    }

    private sealed class Binder(Dictionary<string, Delegate> methods) : ServiceBinderBase
    {
        public override void AddMethod<TRequest, TResponse>(Method<TRequest, TResponse> method, UnaryServerMethod<TRequest, TResponse>? handler) =>
            methods.Add(method.FullName, handler!);

        public override void AddMethod<TRequest, TResponse>(Method<TRequest, TResponse> method, ServerStreamingServerMethod<TRequest, TResponse>? handler) =>
            methods.Add(method.FullName, handler!);
    }
}
