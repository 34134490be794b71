using System.Net;
using System.Net.Sockets;

namespace SwarmOrleans.Utilities.Sockets;

/// <summary>Overlaps the attempts to connect to the addresses of one host, as RFC 8305 describes.</summary>
public static class HappyEyeballs
{
    /// <summary>How long an attempt runs before the next one starts beside it.</summary>
    public static readonly TimeSpan AttemptDelay = TimeSpan.FromMilliseconds(250);

    /// <summary>The first connection that is made. The other attempts are cancelled, or closed.</summary>
    /// <param name="addresses">In the resolver's order of preference.</param>
    /// <param name="connect">Makes one attempt.</param>
    /// <param name="time">Delays the attempts.</param>
    /// <param name="cancellationToken">Ends all attempts.</param>
    /// <exception cref="SocketException">Every attempt has failed.</exception>
    public static async Task<T> ConnectAsync<T>(
        IReadOnlyList<IPAddress> addresses,
        Func<IPAddress, CancellationToken, Task<T>> connect,
        TimeProvider time,
        CancellationToken cancellationToken)
        where T : IDisposable
    {
        ArgumentNullException.ThrowIfNull(addresses);
        ArgumentNullException.ThrowIfNull(connect);
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        var waiting = Interleave(addresses);
        var running = new List<Task<T>>();
        SocketException? failure = null;
        try
        {
            while (waiting.Count + running.Count > 0)
            {
                cancellationToken.ThrowIfCancellationRequested();
                var delay = waiting.Count > 1 ? AttemptDelay : Timeout.InfiniteTimeSpan;
                var nextIsDue = Task.Delay(delay, time, stop.Token);
                if (waiting.TryDequeue(out var address))
                {
                    running.Add(connect(address, stop.Token));
                }

                if (await Task.WhenAny([.. running, nextIsDue]) is not Task<T> finished)
                {
                    continue;
                }

                running.Remove(finished);
                try
                {
                    return await finished;
                }
                catch (SocketException e)
                {
                    failure = failure is null || LacksFamily(failure) ? e : failure;
                }
            }

            throw failure ?? new SocketException((int)SocketError.NoData);
        }
        finally
        {
            await stop.CancelAsync();
            await Task.WhenAll(running.Select(DiscardAsync));
        }
    }

    // The families take turns, so that many addresses of a broken one do not delay the other.
    private static Queue<IPAddress> Interleave(IReadOnlyList<IPAddress> addresses) => new(
        addresses.Distinct()
            .GroupBy(address => address.AddressFamily)
            .SelectMany(family => family.Index())
            .OrderBy(entry => entry.Index)
            .Select(entry => entry.Item));

    // These errors only say that this machine has no such network, so another attempt's error explains more.
    private static bool LacksFamily(SocketException error) => error.SocketErrorCode
        is SocketError.NetworkUnreachable or SocketError.AddressNotAvailable or SocketError.AddressFamilyNotSupported;

    private static async Task DiscardAsync<T>(Task<T> attempt)
        where T : IDisposable
    {
        try
        {
            (await attempt).Dispose();
        }
        catch (Exception e) when (e is SocketException or OperationCanceledException)
        {
            // An attempt that has failed leaves nothing to close.
        }
    }
}
