using System.Net;
using System.Net.Sockets;

namespace SwarmOrleans.Agent.Networks;

/// <summary>Where a <see cref="DnsServer"/> gets its answers.</summary>
internal interface IDnsSource
{
    /// <summary>The swarm's records that the client may see; null if the query is to be forwarded.</summary>
    Task<string[]?> FindAsync(DnsQuestion question, IPAddress client);

    /// <summary>The upstream response; null if there is none.</summary>
    Task<byte[]?> ForwardAsync(byte[] query, IPAddress client, SocketType transport);
}

/// <summary>Serves DNS on a bound UDP socket and a bound TCP socket, which it owns.</summary>
internal sealed class DnsServer : IDisposable
{
    /// <summary>Further queries for external names get SERVFAIL; the swarm's names still resolve.</summary>
    public const int MaxForwarded = 1024;

    /// <summary>A TCP connection is closed this long after its last query.</summary>
    public static readonly TimeSpan IdleTimeout = TimeSpan.FromSeconds(30);

    private const int MaxConnections = 128, MaxPending = 2 * MaxForwarded;

    private readonly CancellationTokenSource _life = new();
    private readonly Socket _udp, _tcp;
    private readonly IDnsSource _source;
    private readonly TimeProvider _time;
    private int _forwarded, _rotation;

    public DnsServer(Socket udp, Socket tcp, IDnsSource source, TimeProvider time)
    {
        (_udp, _tcp, _source, _time) = (udp, tcp, source, time);
        tcp.Listen();
        var buffer = new byte[4096];
        _ = Task.Run(() => ServeAsync(MaxConnections, async () => ServeConnectionAsync(await tcp.AcceptAsync(_life.Token))));
        _ = Task.Run(() => ServeAsync(MaxPending, async () =>
        {
            var received = await udp.ReceiveFromAsync(buffer, new IPEndPoint(IPAddress.Any, 0), _life.Token);
            return ServeDatagramAsync(buffer[..received.ReceivedBytes], (IPEndPoint)received.RemoteEndPoint);
        }));
    }

    public int UdpPort => ((IPEndPoint)_udp.LocalEndPoint!).Port;

    public int TcpPort => ((IPEndPoint)_tcp.LocalEndPoint!).Port;

    public void Dispose()
    {
        _life.Cancel();
        _udp.Dispose();
        _tcp.Dispose();
    }

    // Accept waits for a client and returns the work for it. Past the limit, clients wait in the kernel's queue.
    private async Task ServeAsync(int limit, Func<Task<Task>> accept)
    {
        var slots = new SemaphoreSlim(limit);
        while (!_life.IsCancellationRequested)
        {
            await slots.WaitAsync();
            var accepted = accept();
            _ = ReleaseAfterAsync(accepted.Unwrap(), slots);
            await Task.WhenAny((Task)accepted);
        }
    }

    private static async Task ReleaseAfterAsync(Task work, SemaphoreSlim slots)
    {
        try
        {
            await work;
        }
        catch (Exception e) when (DnsTransport.IsDisconnect(e))
        {
            // The client has gone, or will retry.
        }
        finally
        {
            slots.Release();
        }
    }

    private async Task ServeDatagramAsync(byte[] query, IPEndPoint client)
    {
        if (await RespondAsync(query, client.Address, SocketType.Dgram) is { } response)
        {
            await _udp.SendToAsync(response, client, _life.Token);
        }
    }

    private async Task ServeConnectionAsync(Socket client)
    {
        using var stream = new NetworkStream(client, ownsSocket: true);
        using var idle = new CancellationTokenSource(IdleTimeout, _time);
        using var closing = _life.Token.Register(idle.Cancel);
        while (await DnsTransport.ReadAsync(stream, idle.Token) is { } query)
        {
            idle.CancelAfter(IdleTimeout);
            if (await RespondAsync(query, ((IPEndPoint)client.RemoteEndPoint!).Address, SocketType.Stream) is not { } response)
            {
                return;
            }

            await DnsTransport.WriteAsync(stream, response, idle.Token);
        }
    }

    private async Task<byte[]?> RespondAsync(byte[] query, IPAddress client, SocketType transport)
    {
        var parsed = DnsQuestion.TryParse(query);
        if (parsed is { } question && await _source.FindAsync(question, client) is { Length: > 0 } found)
        {
            // A hashed counter: a plain one would give the same first record to a client that alternates A and AAAA queries.
            var first = (int)((unchecked((uint)Interlocked.Increment(ref _rotation) * 0x9E3779B9U) * (ulong)found.Length) >> 32);
            return question.Answer(query, [.. found[first..], .. found[..first]], isTcp: transport == SocketType.Stream);
        }

        try
        {
            return (Interlocked.Increment(ref _forwarded) > MaxForwarded ? null : await _source.ForwardAsync(query, client, transport)) ?? parsed?.Fail(query);
        }
        finally
        {
            Interlocked.Decrement(ref _forwarded);
        }
    }
}
