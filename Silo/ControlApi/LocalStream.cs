using System.Threading.Channels;
using Grpc.Core;

namespace SwarmOrleans.Silo.ControlApi;

/// <summary>An in-process response stream with backpressure.</summary>
internal sealed class LocalStream<T> : IServerStreamWriter<T>, IAsyncStreamReader<T>
{
    private const int Ahead = 16;

    private readonly Channel<T> _messages = Channel.CreateBounded<T>(new BoundedChannelOptions(Ahead) { SingleReader = true, SingleWriter = true });

    public WriteOptions? WriteOptions { get; set; }

    public T Current { get; private set; } = default!;

    public Task WriteAsync(T message) => _messages.Writer.WriteAsync(message).AsTask();

    public Task WriteAsync(T message, CancellationToken cancellationToken) => _messages.Writer.WriteAsync(message, cancellationToken).AsTask();

    /// <summary>No more will come.</summary>
    /// <param name="failure">Why; null when that was all.</param>
    public void End(Exception? failure) => _messages.Writer.TryComplete(failure);

    public async Task<bool> MoveNext(CancellationToken cancellationToken)
    {
        if (await _messages.Reader.WaitToReadAsync(cancellationToken) && _messages.Reader.TryRead(out var message))
        {
            Current = message;
            return true;
        }

        return false;
    }
}
