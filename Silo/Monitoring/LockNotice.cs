using System.Net;
using System.Net.Sockets;

namespace SwarmOrleans.Silo.Monitoring;

/// <summary>
/// A locked manager has no key for TLS, so it says in plain text on its port that it is locked. Nothing authenticates
/// that: it only chooses the words of a problem.
/// </summary>
public static class LockNotice
{
    private static readonly byte[] Text = "swarmd: this manager is locked\n"u8.ToArray();
    private static readonly TimeSpan ReadTimeout = TimeSpan.FromSeconds(1);

    /// <summary>Shows the notice until cancelled. The port is free again when this returns.</summary>
    public static async Task ShowAsync(IPEndPoint address, CancellationToken cancellationToken)
    {
        try
        {
            using var listener = new TcpListener(address);
            if (address.Address.Equals(IPAddress.IPv6Any))
            {
                listener.Server.DualMode = true;
            }

            listener.Start();
            while (true)
            {
                using var client = await listener.AcceptSocketAsync(cancellationToken);
                client.Blocking = false;
                client.Send(Text, SocketFlags.None, out _);
            }
        }
        catch (Exception e) when (e is SocketException or OperationCanceledException)
        {
            // Without the notice, the others report this manager as unreachable.
        }
    }

    internal static async Task<bool> IsShownAtAsync(
        IPEndPoint address, TimeProvider time, CancellationToken cancellationToken)
    {
        using var timeout = new CancellationTokenSource(ReadTimeout, time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, cancellationToken);
        try
        {
            using var client = new TcpClient(address.AddressFamily);
            await client.ConnectAsync(address, either.Token);
            var received = new byte[Text.Length];
            await client.GetStream().ReadExactlyAsync(received, either.Token);
            return received.AsSpan().SequenceEqual(Text);
        }
        catch (Exception e) when (e is SocketException or IOException or OperationCanceledException)
        {
            cancellationToken.ThrowIfCancellationRequested();
            return false;
        }
    }
}
