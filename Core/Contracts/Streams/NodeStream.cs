using Google.Protobuf;
using Grpc.Core;

namespace SwarmOrleans.Contracts;

/// <summary>
/// One end of a byte stream with control messages. A write waits while the other end does not read. One read and one write may be in progress at a time.
/// Data that was read is valid until the next read. Every failure is a <see cref="NodeStreamException"/>.
/// </summary>
/// <param name="peer">The other end, for error messages.</param>
/// <param name="reader">Incoming frames.</param>
/// <param name="writer">Outgoing frames.</param>
/// <param name="close">Releases the transport.</param>
public sealed class NodeStream(string peer, IAsyncStreamReader<StreamFrame> reader, IAsyncStreamWriter<StreamFrame> writer, Action? close = null) : IDisposable
{
    /// <summary>The size of a full data frame.</summary>
    public const int FrameBytes = 256 << 10;

    /// <summary>A stream that has a connection to itself. Its writes may be concurrent.</summary>
    public static NodeStream Over(Stream connection, string peer, TimeProvider time, Action close)
    {
        var (frames, life) = (new FrameConnection(connection, time), new CancellationTokenSource());
        _ = frames.PingAsync(life.Token);
        return new NodeStream(peer, frames, frames, life.Cancel + close);
    }

    /// <summary>The next frame, whatever its kind; null once the other end has closed the stream.</summary>
    public async ValueTask<StreamFrame?> ReadFrameAsync(CancellationToken cancellationToken)
    {
        try
        {
            return await reader.MoveNext(cancellationToken) ? reader.Current : null;
        }
        catch (Exception e) when (IsTransportError(e))
        {
            cancellationToken.ThrowIfCancellationRequested();
            throw Lost(e);
        }
    }

    /// <summary>Writes a frame. Its memory may be reused afterwards.</summary>
    public async ValueTask WriteFrameAsync(StreamFrame frame, CancellationToken cancellationToken)
    {
        try
        {
            await writer.WriteAsync(frame, cancellationToken);
        }
        catch (Exception e) when (IsTransportError(e))
        {
            cancellationToken.ThrowIfCancellationRequested();
            throw Lost(e);
        }
    }

    /// <summary>The next bytes; null after the other end's half-close. A stream that closes without one is an error.</summary>
    public async ValueTask<ByteString?> ReadAsync(CancellationToken cancellationToken)
    {
        var frame = await ReadFrameAsync(cancellationToken);
        return frame is { HasData: true } ? frame.Data : frame is { EndOfData: true } ? null : throw Unexpected(frame);
    }

    /// <summary>Writes at most <see cref="FrameBytes"/> bytes.</summary>
    public ValueTask WriteAsync(ReadOnlyMemory<byte> data, CancellationToken cancellationToken) =>
        WriteFrameAsync(new StreamFrame { Data = UnsafeByteOperations.UnsafeWrap(data) }, cancellationToken);

    /// <summary>Half-closes: ends the data in this direction.</summary>
    public ValueTask EndDataAsync(CancellationToken cancellationToken) => WriteFrameAsync(new StreamFrame { EndOfData = true }, cancellationToken);

    /// <summary>Sends a control message.</summary>
    public ValueTask SendAsync(IMessage message, CancellationToken cancellationToken) => WriteFrameAsync(new StreamFrame { Control = message.ToByteString() }, cancellationToken);

    /// <summary>Receives a control message.</summary>
    public async Task<T> ReceiveAsync<T>(CancellationToken cancellationToken)
        where T : IMessage<T>, new()
    {
        var (frame, message) = (await ReadFrameAsync(cancellationToken), new T());
        try
        {
            message.MergeFrom(frame is { HasControl: true } ? frame.Control : throw Unexpected(frame));
            return message;
        }
        catch (InvalidProtocolBufferException e)
        {
            throw new NodeStreamException($"{peer} sent an invalid message: {e.Message}");
        }
    }

    /// <summary>Runs <paramref name="send"/> and receives the reply. An early error from the other end cancels the sending.</summary>
    public async Task<T> RequestAsync<T>(Func<CancellationToken, Task> send, CancellationToken cancellationToken)
        where T : IMessage<T>, new()
    {
        ArgumentNullException.ThrowIfNull(send);
        using var ending = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        var reply = ReceiveAsync<T>(ending.Token);
        var sending = send(ending.Token);
        if (await Task.WhenAny(reply, sending) is { IsCompletedSuccessfully: false } failed)
        {
            await ending.CancelAsync();
            await Task.WhenAny(Task.WhenAll(reply, sending));
            await failed;
        }

        await Task.WhenAll(reply, sending);
        return await reply;
    }

    /// <summary>Makes the other end's next read fail.</summary>
    public ValueTask FailAsync(string text, bool isTransient, CancellationToken cancellationToken) =>
        WriteFrameAsync(new StreamFrame { Error = new StreamError { Text = text, Transient = isTransient } }, cancellationToken);

    /// <summary>Copies frames to another stream until this one closes.</summary>
    public async Task ForwardToAsync(NodeStream target, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(target);
        while (await ReadFrameAsync(cancellationToken) is { } frame)
        {
            await target.WriteFrameAsync(frame, cancellationToken);
        }
    }

    /// <summary>Discards input until the other end closes. Closing first could lose the last frames sent.</summary>
    public async Task DrainAsync(CancellationToken cancellationToken)
    {
        while (await ReadFrameAsync(cancellationToken) is not null)
        {
            // Discarded.
        }
    }

    /// <inheritdoc />
    public void Dispose() => close?.Invoke();

    private static bool IsTransportError(Exception e) => e is RpcException or IOException or InvalidOperationException or OperationCanceledException;

    private NodeStreamException Lost(Exception e) => e is RpcException { StatusCode: StatusCode.PermissionDenied or StatusCode.Unauthenticated } refusal
        ? new(refusal.Status.Detail, inner: e)
        : new($"lost the connection to {peer}: {(e is RpcException rpc ? rpc.Status.DebugException?.GetBaseException().Message ?? rpc.Status.Detail : e.Message)}", isTransient: true, e);

    private NodeStreamException Unexpected(StreamFrame? frame) => frame switch
    {
        null => new($"lost the connection to {peer}", isTransient: true),
        { Error: { } error } => new(error.Text, error.Transient),
        _ => new($"{peer} sent an unexpected {frame.ContentCase} frame"),
    };
}

/// <summary>A stream broke, or its other end reported an error.</summary>
public sealed class NodeStreamException(string message, bool isTransient = false, Exception? inner = null) : Exception(message, inner)
{
    /// <summary>A retry may succeed.</summary>
    public bool IsTransient { get; } = isTransient;
}
