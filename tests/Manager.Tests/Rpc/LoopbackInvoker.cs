using Google.Protobuf;
using Grpc.Core;
using SwarmOrleans.Contracts;
using SwarmOrleans.Silo.Rpc;

namespace SwarmOrleans.Tests.Unit.CommandLine;

/// <summary>gRPC without a network: unary calls reach the service's methods, messages are written and read as on the wire.</summary>
internal sealed class LoopbackInvoker(params object[] services) : CallInvoker
{
    /// <summary>Runs before each call with one answer, with the method's name.</summary>
    public Func<string, Task> Before { get; init; } = _ => Task.CompletedTask;

    /// <summary>Of each call with one answer.</summary>
    public Metadata Trailers { get; init; } = [];

    public override AsyncUnaryCall<TResponse> AsyncUnaryCall<TRequest, TResponse>(
        Method<TRequest, TResponse> method, string? host, CallOptions options, TRequest request)
    {
        var (service, handler) = services.Select(s => (s, s.GetType().GetMethod(method.Name))).FirstOrDefault(s => s.Item2 is not null);
        _ = handler ?? throw new RpcException(new Status(StatusCode.Unimplemented, $"{method.Name} is unimplemented"));
        var answer = CallAsync(method.Name, () => (Task<TResponse>)handler!.Invoke(service, [Copy(request), ContextOf(method)])!);
        return new AsyncUnaryCall<TResponse>(
            answer, Task.FromResult(new Metadata()), () => Status.DefaultSuccess, () => Trailers, () => { });
    }

    public override TResponse BlockingUnaryCall<TRequest, TResponse>(Method<TRequest, TResponse> method, string? host, CallOptions options, TRequest request) =>
        throw new NotSupportedException();

    // The whole stream at once: what has no end cannot be tested here.
    public override AsyncServerStreamingCall<TResponse> AsyncServerStreamingCall<TRequest, TResponse>(
        Method<TRequest, TResponse> method, string? host, CallOptions options, TRequest request)
    {
        var (service, handler) = services.Select(s => (s, s.GetType().GetMethod(method.Name))).First(s => s.Item2 is not null);
        var stream = new MessageStream<TResponse>();
        stream.Ended = (Task)handler!.Invoke(service, [Copy(request), stream, ContextOf(method)])!;
        return new AsyncServerStreamingCall<TResponse>(stream, Task.FromResult(new Metadata()), () => Status.DefaultSuccess, () => [], () => { });
    }

    public override AsyncClientStreamingCall<TRequest, TResponse> AsyncClientStreamingCall<TRequest, TResponse>(
        Method<TRequest, TResponse> method, string? host, CallOptions options) => throw new NotSupportedException();

    public override AsyncDuplexStreamingCall<TRequest, TResponse> AsyncDuplexStreamingCall<TRequest, TResponse>(
        Method<TRequest, TResponse> method, string? host, CallOptions options) => throw new NotSupportedException();

    private async Task<T> CallAsync<T>(string method, Func<Task<T>> call)
    {
        await Before(method);
        return Copy(await call());
    }

    private static LocalCallContext ContextOf(IMethod method) => new(method.FullName, default, TestContext.Current.CancellationToken);

    private static T Copy<T>(T message) => (T)((IMessage)message!).Descriptor.Parser.ParseFrom(((IMessage)message).ToByteArray());

    private sealed class MessageStream<T> : IServerStreamWriter<T>, IAsyncStreamReader<T>
    {
        private readonly Queue<T> _messages = new();

        public Task Ended { get; set; } = Task.CompletedTask;

        public WriteOptions? WriteOptions { get; set; }

        public T Current { get; private set; } = default!;

        public Task WriteAsync(T message)
        {
            _messages.Enqueue(Copy(message));
            return Task.CompletedTask;
        }

        public async Task<bool> MoveNext(CancellationToken cancellationToken)
        {
            if (!_messages.TryDequeue(out var message))
            {
                await Ended;
                return false;
            }

            Current = message;
            return true;
        }
    }
}
