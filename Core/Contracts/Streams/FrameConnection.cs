using System.Buffers.Binary;
using Google.Protobuf;
using Grpc.Core;

namespace SwarmOrleans.Contracts;

/// <summary>
/// Frames on a connection of their own. Each has a four-byte big-endian header: one byte for its kind, three for its length. Both ends send pings, so a reader
/// notices a dead peer, while a peer that merely stops reading blocks the writer for as long as it likes.
/// </summary>
internal sealed class FrameConnection(Stream connection, TimeProvider time) : IAsyncStreamReader<StreamFrame>, IAsyncStreamWriter<StreamFrame>
{
    // Enough for the descriptions of all of a node's volumes.
    private const int MaxLength = 8 << 20;
    private const int HeaderLength = 4;

    private static readonly TimeSpan PingInterval = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan ReadTimeout = TimeSpan.FromSeconds(30);

    // Pings take turns with the caller's writes.
    private readonly SemaphoreSlim _writing = new(1);
    private byte[] _input = new byte[HeaderLength];
    private byte[] _output = [];

    private enum Kind
    {
        Ping,
        Data,
        Message,
    }

    public StreamFrame Current { get; private set; } = new();

    public WriteOptions? WriteOptions { get; set; }

    public async Task<bool> MoveNext(CancellationToken cancellationToken)
    {
        using var timeout = new CancellationTokenSource(ReadTimeout, time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, cancellationToken);
        try
        {
            while (await connection.ReadAtLeastAsync(_input.AsMemory(0, HeaderLength), HeaderLength, throwOnEndOfStream: false, either.Token) == HeaderLength)
            {
                timeout.CancelAfter(ReadTimeout);
                var (kind, length) = ((Kind)_input[0], BinaryPrimitives.ReadInt32BigEndian(_input) & 0xffffff);
                var body = kind <= Kind.Message && length <= MaxLength ? Reserve(ref _input, length) : throw new IOException("invalid frame header");
                await connection.ReadExactlyAsync(body, either.Token);
                if (kind != Kind.Ping)
                {
                    Current = kind == Kind.Data ? new StreamFrame { Data = UnsafeByteOperations.UnsafeWrap(body) } : StreamFrame.Parser.ParseFrom(body.Span);
                    return true;
                }
            }

            return false;
        }
        catch (OperationCanceledException) when (timeout.IsCancellationRequested)
        {
            throw new IOException($"timed out after {ReadTimeout.TotalSeconds} seconds");
        }
    }

    public Task WriteAsync(StreamFrame message) => WriteAsync(message, CancellationToken.None);

    public Task WriteAsync(StreamFrame message, CancellationToken cancellationToken) =>
        message.HasData ? WriteAsync(Kind.Data, message.Data.Memory, cancellationToken) : WriteAsync(Kind.Message, message.ToByteArray(), cancellationToken);

    public async Task PingAsync(CancellationToken cancellationToken)
    {
        try
        {
            while (true)
            {
                await Task.Delay(PingInterval, time, cancellationToken);
                await WriteAsync(Kind.Ping, default, cancellationToken);
            }
        }
        catch (Exception e) when (e is IOException or InvalidOperationException or OperationCanceledException)
        {
            // The next read or write reports it.
        }
    }

    private static Memory<byte> Reserve(ref byte[] buffer, int length) => (buffer.Length >= length ? buffer : buffer = new byte[length]).AsMemory(0, length);

    private async Task WriteAsync(Kind kind, ReadOnlyMemory<byte> body, CancellationToken cancellationToken)
    {
        await _writing.WaitAsync(cancellationToken);
        try
        {
            var frame = body.Length <= MaxLength ? Reserve(ref _output, HeaderLength + body.Length) : throw new IOException($"a frame is limited to {MaxLength >> 20} MiB");
            BinaryPrimitives.WriteInt32BigEndian(frame.Span, ((int)kind << 24) | body.Length);
            body.CopyTo(frame[HeaderLength..]);
            await connection.WriteAsync(frame, cancellationToken);
        }
        finally
        {
            _writing.Release();
        }
    }
}
