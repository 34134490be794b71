using System.Net.Sockets;

namespace SwarmOrleans.Silo.Admission;

/// <summary>
/// Keeps the kernel's accept queue short. Unlike the <see cref="HandshakeGate"/> it is first in, first out: in a storm
/// it grows until each connection arrives just before its agent's timeout, and every handshake is wasted.
/// </summary>
/// <param name="tolerated">So many late connections in a row are admitted, as after a pause of the manager.</param>
internal sealed class AcceptBacklog(int tolerated)
{
    public static readonly TimeSpan MaxDelay = TimeSpan.FromSeconds(1);

    // Linux's TCP_INFO, and the offset of tcpi_last_data_recv in it.
    private const int TcpInfo = 11;
    private const int LastDataOffset = 52;

    private long _lateInARow;

    /// <summary>How long ago the kernel received the socket's last data; zero if that is unknown.</summary>
    public static TimeSpan DelayOf(Socket? socket)
    {
        if (socket is null || !OperatingSystem.IsLinux())
        {
            return TimeSpan.Zero;
        }

        Span<byte> info = stackalloc byte[LastDataOffset + sizeof(uint)];
        try
        {
            socket.GetRawSocketOption((int)ProtocolType.Tcp, TcpInfo, info);
            return TimeSpan.FromMilliseconds(BitConverter.ToUInt32(info[LastDataOffset..]));
        }
        catch (Exception e) when (e is SocketException or ObjectDisposedException)
        {
            return TimeSpan.Zero;
        }
    }

    /// <summary>Whether a connection whose hello has waited that long goes on to the gate.</summary>
    public bool Admits(TimeSpan delay)
    {
        if (delay > MaxDelay)
        {
            return Interlocked.Increment(ref _lateInARow) <= tolerated;
        }

        Volatile.Write(ref _lateInARow, 0);
        return true;
    }
}
