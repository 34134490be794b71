using System.Net.Sockets;
using System.Runtime.CompilerServices;

namespace SwarmOrleans.Proxy;

/// <summary>
/// An HTTP/1.1 connection to a task, with the bytes received. One caller reads while another writes, and any thread
/// can abort it.
/// </summary>
internal sealed class BackendConnection : IDisposable
{
    private const int InitialBytes = 4 << 10;

    private static readonly Failure Closed = Failure.BadGateway("the connection to the task is closed");

    private readonly Socket _socket;
    private readonly TimeProvider _time;
    private readonly ITimer _silence;
    private byte[] _buffer = new byte[InitialBytes];
    private int _start;
    private int _end;
    private int _receivedInTurn;
    private int _sentInTurn;
    private ValueTask<int>? _readAhead;
    private long _activeAt;
    private Failure? _failure;

    public BackendConnection(Socket socket, TimeProvider time)
    {
        _socket = socket;
        _time = time;
        _activeAt = time.GetTimestamp();
        _silence = time.CreateTimer(_ => CheckSilence(), null, ProxyLimits.SilenceTimeout, Timeout.InfiniteTimeSpan);
    }

    public ReadOnlyMemory<byte> Received => _buffer.AsMemory(_start.._end);

    /// <summary>The time since the last byte in either direction.</summary>
    public TimeSpan IdleTime => _time.GetElapsedTime(Volatile.Read(ref _activeAt));

    /// <summary>While it was idle, the task has closed it or sent something.</summary>
    public bool IsStale => _readAhead is { IsCompleted: true };

    public bool IsAborted => Volatile.Read(ref _failure) is not null;

    public void Consume(int count) => _start += count;

    /// <summary>As <see cref="IsStale"/>, but it asks the kernel too.</summary>
    public bool PollIsStale() => _socket.Poll(0, SelectMode.SelectRead) || IsStale;

    /// <summary>Starts the read for the next response, which also notices a close.</summary>
    public void BeginIdle()
    {
        _start = 0;
        _end = 0;
        _receivedInTurn = 0;
        _sentInTurn = 0;
#pragma warning disable CA2012 // ReceiveAsync awaits it once.
        _readAhead = _socket.ReceiveAsync(_buffer.AsMemory());
#pragma warning restore CA2012
    }

    /// <summary>Adds to <see cref="Received"/>. False if the task has closed the connection.</summary>
    /// <exception cref="ForwardingException">The connection has failed, or was aborted.</exception>
    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder<>))]
    public async ValueTask<bool> ReceiveAsync()
    {
        int count;
        try
        {
            var readAhead = _readAhead;
            _readAhead = null;
            count = await (readAhead ?? _socket.ReceiveAsync(FreeSpace()));
        }
        catch (Exception e) when (e is SocketException or ObjectDisposedException)
        {
            throw new ForwardingException(
                _failure ?? Failure.Unanswered($"the connection to the task failed: {e.Message}"));
        }

        if (Volatile.Read(ref _failure) is { } failure)
        {
            throw new ForwardingException(failure);
        }

        _end += count;
        Volatile.Write(ref _activeAt, _time.GetTimestamp());
        if (IsTurnOver(ref _receivedInTurn, count))
        {
            await Task.Yield();
        }

        return count > 0;
    }

    /// <summary>False if it has failed. A response may have arrived even so.</summary>
    public async ValueTask<bool> TrySendAsync(ReadOnlyMemory<byte> bytes)
    {
        try
        {
            if (IsTurnOver(ref _sentInTurn, bytes.Length))
            {
                await Task.Yield();
            }

            while (!bytes.IsEmpty)
            {
                bytes = bytes[await _socket.SendAsync(bytes)..];
            }

            Volatile.Write(ref _activeAt, _time.GetTimestamp());
            return true;
        }
        catch (Exception e) when (e is SocketException or ObjectDisposedException)
        {
            return false;
        }
    }

    /// <summary>Tells the task that nothing more will be sent.</summary>
    public void EndSending() => Shutdown(SocketShutdown.Send);

    /// <summary>Closes it. Reads fail with the first reason given.</summary>
    public void Abort(Failure reason)
    {
        if (Interlocked.CompareExchange(ref _failure, reason, null) is null)
        {
            _silence.Dispose();

            // Otherwise a pending read makes .NET reset the connection.
            Shutdown(SocketShutdown.Both);
            _socket.Dispose();
        }
    }

    public void Dispose() => Abort(Closed);

    // Between fast peers no call ever waits, and the copy would keep the thread that polls everyone's sockets.
    private static bool IsTurnOver(ref int bytesInTurn, int count)
    {
        bytesInTurn += count;
        if (bytesInTurn < ProxyLimits.BufferBytes)
        {
            return false;
        }

        bytesInTurn = 0;
        return true;
    }

    private void Shutdown(SocketShutdown how)
    {
        try
        {
            _socket.Shutdown(how);
        }
        catch (Exception e) when (e is SocketException or ObjectDisposedException)
        {
            // It is closed already.
        }
    }

    // The buffer grows when a read has filled it. Parsers refuse what would not fit into the largest one.
    private Memory<byte> FreeSpace()
    {
        var unread = _buffer.AsSpan(_start.._end);
        if (_end == _buffer.Length && _buffer.Length < ProxyLimits.BufferBytes)
        {
            _buffer = new byte[Math.Min(4 * _buffer.Length, ProxyLimits.BufferBytes)];
        }

        unread.CopyTo(_buffer);
        _start = 0;
        _end = unread.Length;
        return _buffer.AsMemory(_end);
    }

    private void CheckSilence()
    {
        var left = ProxyLimits.SilenceTimeout - IdleTime;
        if (left > TimeSpan.Zero)
        {
            _silence.Change(left, Timeout.InfiniteTimeSpan);
        }
        else
        {
            Abort(Failure.Silence);
        }
    }
}
