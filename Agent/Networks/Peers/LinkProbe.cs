using System.Buffers.Binary;
using System.Collections.Concurrent;
using Google.Protobuf.WellKnownTypes;
using SwarmOrleans.Contracts;
using System.Security.Cryptography;

namespace SwarmOrleans.Agent.Networks;

/// <summary>Checks that small and MTU-sized packets reach another node's router, on the path that containers' packets take.</summary>
internal sealed class LinkProbe : IDisposable
{
    /// <summary>The first byte of a reply. The next ones repeat the request.</summary>
    public const byte Reply = (byte)'=';

    private const byte Request = (byte)'?';

    // Kind, exchange, number of the try.
    private const int MinMessage = 1 + sizeof(ulong) + 1;
    private const int Headers = 28;
    private const int Tries = 6;

    private static readonly TimeSpan TryTimeout = TimeSpan.FromMilliseconds(400);

    private readonly IPeerSocket _socket;
    private readonly TimeProvider _time;
    private readonly ConcurrentDictionary<ulong, Exchange> _exchanges = [];
    private ulong _last;

    /// <param name="socket">It must not fragment, or large probes would pass where containers' packets do not.</param>
    /// <param name="time">Clock.</param>
    public LinkProbe(IPeerSocket socket, TimeProvider time)
    {
        (_socket, _time) = (socket, time);

        // Every ICMP socket gets the replies to all others, so two instances must not use the same numbers.
        _last = BitConverter.ToUInt64(RandomNumberGenerator.GetBytes(sizeof(ulong)));
        _ = ReceiveAsync();
    }

    /// <summary>Probes a node's router.</summary>
    /// <param name="to">Its address.</param>
    /// <param name="mtu">The MTU between routers.</param>
    /// <param name="path">Receives the result.</param>
    /// <param name="cancellationToken">Cancels the probe.</param>
    public async Task MeasureAsync(string to, int mtu, Way path, CancellationToken cancellationToken)
    {
        if (await PingAsync(to, MinMessage, cancellationToken) is not { } roundTrip)
        {
            path.Problem = $"no response within {Tries * TryTimeout.TotalSeconds:0.0} s";
            return;
        }

        path.RoundTrip = Duration.FromTimeSpan(roundTrip);
        path.LosesLongRequests = await PingAsync(to, Math.Min(mtu - Headers, PeerSocket.MaxMessage), cancellationToken) is null;
    }

    public void Dispose() => _socket.Dispose();

    // Null without a reply.
    private async Task<TimeSpan?> PingAsync(string to, int length, CancellationToken cancellationToken)
    {
        var (id, exchange, message) = (Interlocked.Increment(ref _last), new Exchange(), new byte[length]);
        message[0] = Request;
        BinaryPrimitives.WriteUInt64BigEndian(message.AsSpan(1), id);
        _exchanges[id] = exchange;
        try
        {
            for (byte i = 0; i < Tries && !exchange.Replied.Task.IsCompleted; i++)
            {
                message[MinMessage - 1] = i;
                exchange.SentAt[i] = _time.GetTimestamp();
                await _socket.SendAsync(message, to);
                await exchange.Replied.Task.WithinAsync(TryTimeout, _time, cancellationToken);
            }

            return exchange.Replied.Task.IsCompletedSuccessfully ? await exchange.Replied.Task : null;
        }
        finally
        {
            _exchanges.TryRemove(id, out _);
        }
    }

    private async Task ReceiveAsync()
    {
        while (await _socket.ReceiveAsync() is { } received)
        {
            if (received.Message.Length >= MinMessage)
            {
                Handle(received.Message);
            }
        }
    }

    private void Handle(byte[] message)
    {
        var exchange = _exchanges.GetValueOrDefault(BinaryPrimitives.ReadUInt64BigEndian(message.AsSpan(1)));
        if (exchange is not null && message[0] == Reply && message[MinMessage - 1] is < Tries and var number)
        {
            exchange.Replied.TrySetResult(_time.GetElapsedTime(exchange.SentAt[number]));
        }
    }

    private sealed class Exchange
    {
        public long[] SentAt { get; } = new long[Tries];

        public TaskCompletionSource<TimeSpan> Replied { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);
    }
}
