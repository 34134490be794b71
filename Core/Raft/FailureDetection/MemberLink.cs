using System.Net;
using DotNext.Net.Cluster.Consensus.Raft;
using Microsoft.AspNetCore.Connections;
using SwarmOrleans.Raft.Elections;

namespace SwarmOrleans.Raft.FailureDetection;

/// <summary>
/// The engine's outgoing connection to one member. The engine writes one request, reads its response, and discards the link after any error. A timeout is an
/// <see cref="OperationCanceledException"/>, like the engine's own.
/// </summary>
internal sealed class MemberLink(FailureDetector detector, RaftLogOptions options, EndPoint member) : Stream
{
    // The first byte of a request in the engine's protocol.
    internal const byte Vote = 1;
    internal const byte PreVote = 7;

    private const long NotWaiting = long.MaxValue;

    private readonly CancellationTokenSource _expired = new();
    private readonly RepeatedVote _vote = new();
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

    private string Address => member.ToString()!;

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
        if (buffer.IsEmpty)
        {
            return;
        }

        var isFirstPart = !_isWriting;
        if (isFirstPart)
        {
            (_isWriting, _kind) = (true, buffer.Span[0]);
        }

        if (isFirstPart && _kind == Vote)
        {
            _vote.NoteRequest(buffer.Span);
        }
        else
        {
            _vote.Forget();
        }

        if (_vote.IsRepeated)
        {
            return;
        }

        if (isFirstPart)
        {
            await BeginRequestAsync(cancellationToken);
        }

        await WaitAsync(stop => Transport.Output.WriteAsync(buffer, stop), cancellationToken);
    }

    public override async ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default)
    {
        _isWriting = false;
        if (_vote.IsRepeated)
        {
            return _vote.Replay(buffer.Span);
        }

        var count = await WaitAsync(stop => Transport.Input.AsStream().ReadAsync(buffer, stop), cancellationToken);
        _vote.NoteResponse(buffer.Span[..count]);
        if (count == 0)
        {
            NoteHangUp();
        }
        else if (_kind == PreVote && count == RepeatedVote.ResponseLength)
        {
            await EndPreVoteAsync((PreVoteResult)buffer.Span[count - 1], cancellationToken);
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

    // The member has seen this one's connection by now, so of two that stand at once, at least one sees the other.
    private async Task EndPreVoteAsync(PreVoteResult result, CancellationToken cancellationToken)
    {
        if (result != PreVoteResult.Accepted)
        {
            Disconnect();
            return;
        }

        if (detector.Turns.MustYieldTo(Address))
        {
            Disconnect();
            throw new IOException($"{member} stands for election");
        }

        await detector.Turns.WaitForAsync(Address, cancellationToken);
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

        var isLateVote = _kind == Vote && detector.HasMissedVote(member);
        if (isLateVote || detector.IsSuspect(member) || detector.HasJustRefused(member))
        {
            throw new IOException($"{member} is not responding");
        }

        if (_kind == PreVote && detector.Turns.MustYieldTo(Address))
        {
            Disconnect();
            await detector.Turns.WaitForAsync(Address, cancellationToken);
        }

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
