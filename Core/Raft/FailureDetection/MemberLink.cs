using System.Net;
using Microsoft.AspNetCore.Connections;
using SwarmOrleans.Raft.Engine;

namespace SwarmOrleans.Raft.FailureDetection;

/// <summary>
/// The engine's outgoing connection to one member. The engine writes one request, reads its response, and discards the link after any error. A timeout is an
/// <see cref="OperationCanceledException"/>, like the engine's own.
/// </summary>
internal sealed class MemberLink(FailureDetector detector, RaftLogOptions options, EndPoint member, TimeProvider time) : Stream
{
    // The first byte of a request in the engine's protocol.
    internal const byte Vote = 1;
    internal const byte PreVote = 7;

    private const long NotWaiting = long.MaxValue;

    private readonly CancellationTokenSource _expired = new(Timeout.InfiniteTimeSpan, time);
    private ConnectionContext? _connection;
    private long _waitingSince = NotWaiting;
    private TimeSpan _usedAt;
    private byte _kind;
    private bool _isWriting;
    private bool _isNewConnection;

    public override bool CanRead => true;

    public override bool CanWrite => true;

    public override bool CanSeek => false;

    public override long Length => throw new NotSupportedException();

    public override long Position { get => throw new NotSupportedException(); set => throw new NotSupportedException(); }

    private System.IO.Pipelines.IDuplexPipe Transport => (_connection ?? throw new IOException($"the connection to {member} was closed")).Transport;

    public static void Close(ConnectionContext? connection)
    {
        connection?.Abort();
        (connection as IDisposable)?.Dispose();
    }

    /// <summary>The next request connects again.</summary>
    public void Disconnect() => Close(Interlocked.Exchange(ref _connection, null));

    public void ExpireIfWaitingSince(TimeSpan limit)
    {
        if (Interlocked.Read(ref _waitingSince) < limit.Ticks)
        {
            _ = _expired.CancelAsync();
        }
    }

    public override async ValueTask WriteAsync(ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken = default)
    {
        if (!_isWriting && !buffer.IsEmpty)
        {
            (_isWriting, _kind) = (true, buffer.Span[0]);
            await BeginRequestAsync(cancellationToken);
        }

        await WaitAsync(stop => Transport.Output.WriteAsync(buffer, stop), cancellationToken);
    }

    public override async ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default)
    {
        _isWriting = false;
        var count = await WaitAsync(stop => Transport.Input.AsStream().ReadAsync(buffer, stop), cancellationToken);
        _expired.CancelAfter(Timeout.InfiniteTimeSpan);
        if (count == 0)
        {
            NoteHangUp();
        }

        return count;
    }

    public override Task FlushAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public override void Flush()
    {
        // Every write is flushed.
    }

    public override int Read(byte[] buffer, int offset, int count) => throw new NotSupportedException();

    public override void Write(byte[] buffer, int offset, int count) => throw new NotSupportedException();

    public override long Seek(long offset, SeekOrigin origin) => throw new NotSupportedException();

    public override void SetLength(long value) => throw new NotSupportedException();

    protected override void Dispose(bool disposing)
    {
        detector.Forget(this);
        Disconnect();
        base.Dispose(disposing);
    }

    // An older connection may simply have outlived the member's process.
    private void NoteHangUp()
    {
        if (_isNewConnection && (_kind is PreVote or Vote))
        {
            detector.NoteRefusal(member);
        }
    }

    private async Task BeginRequestAsync(CancellationToken cancellationToken)
    {
        if (_kind == PreVote)
        {
            await detector.HoldPreVoteAsync(cancellationToken);

            // The member may have restarted since the last election, and a failed pre-vote would cost a whole round.
            if (detector.Timeout.Now - _usedAt > AdaptiveTimeout.Min)
            {
                Disconnect();
            }
        }

        if (detector.IsSuspect(member) || detector.HasJustRefused(member))
        {
            throw new IOException($"{member} is not responding");
        }

        // A candidate needs a result from every member within the engine's own election timeout.
        _expired.CancelAfter(_kind == Vote ? EngineConfiguration.RequestTimeout(options) : Timeout.InfiniteTimeSpan);
        _isNewConnection = _connection is null;
        _connection ??= await WaitAsync(stop => options.Connector.ConnectAsync(member, stop), cancellationToken);
    }

    private async ValueTask<T> WaitAsync<T>(Func<CancellationToken, ValueTask<T>> operation, CancellationToken cancellationToken)
    {
        var begin = detector.Timeout.Now;
        Interlocked.Exchange(ref _waitingSince, begin.Ticks);
        using var cancelling = cancellationToken.UnsafeRegister(static source => ((CancellationTokenSource)source!).Cancel(), _expired);
        try
        {
            var result = await operation(_expired.Token);
            detector.Timeout.Observe((_usedAt = detector.Timeout.Now) - begin);
            return result;
        }
        catch (Exception e) when (_expired.IsCancellationRequested)
        {
            cancellationToken.ThrowIfCancellationRequested();

            // Other requests wait for the member's disk, which says nothing about its process.
            if (_kind == PreVote || (_kind != Vote && _connection is null))
            {
                detector.MarkSuspect(member, begin);
            }

            throw new OperationCanceledException($"{member} timed out", e);
        }
        catch (IOException) when (_connection is not null)
        {
            NoteHangUp();
            throw;
        }
        finally
        {
            Interlocked.Exchange(ref _waitingSince, NotWaiting);
        }
    }
}
