using System.Buffers.Binary;
using System.Net;
using System.Net.Sockets;
using System.Runtime.InteropServices;
using System.Threading.Channels;

namespace SwarmOrleans.Agent.Networks;

/// <summary>
/// Raw UDP sockets. They see what the firewall lets in, whether or not a device has the port, so probes need no port
/// of their own.
/// </summary>
internal sealed class PathSocket : IPathSocket, IDisposable
{
    private const int UdpHeader = 8;
    private const int MaxPacket = 128;
    private const int MaxQueued = 8192;

    private const int SocketLevel = 1;
    private const int AttachFilter = 26;
    private const int IPv6Level = 41;
    private const int IPv6Checksum = 7;
    private const int ChecksumOffset = 6;

    private readonly Channel<PathPacket> _received = Channel.CreateBounded<PathPacket>(MaxQueued);
    private readonly List<Socket> _sockets = [];
    private readonly Action _arrived;
    private string? _failure;

    /// <exception cref="SocketException">The kernel refused.</exception>
    public PathSocket(Action arrived)
    {
        _arrived = arrived;
        Listen(IPAddress.Any);
        if (Socket.OSSupportsIPv6)
        {
            Listen(IPAddress.IPv6Any);
        }
    }

    public IPAddress? SourceFor(IPAddress destination) => HostNetwork.SourceFor(destination);

    public int MtuOf(IPAddress address) => HostNetwork.MtuOf(NetworkNamespace.Host, address);

    /// <exception cref="NetworkException">A socket has failed since the last call.</exception>
    public PathPacket? Take()
    {
        if (Interlocked.Exchange(ref _failure, null) is { } failure)
        {
            throw new NetworkException(failure);
        }

        return _received.Reader.TryRead(out var packet) ? packet : null;
    }

    public void Send(PathPacket packet)
    {
        byte[] datagram = [.. new byte[UdpHeader], .. packet.Payload];
        BinaryPrimitives.WriteUInt16BigEndian(datagram, (ushort)packet.From.Port);
        BinaryPrimitives.WriteUInt16BigEndian(datagram.AsSpan(2), (ushort)packet.To.Port);
        BinaryPrimitives.WriteUInt16BigEndian(datagram.AsSpan(4), (ushort)datagram.Length);
        try
        {
            using var socket = new Socket(packet.To.AddressFamily, SocketType.Raw, ProtocolType.Udp);
            if (!packet.To.Address.IsIPv4())
            {
                socket.SetRawSocketOption(IPv6Level, IPv6Checksum, BitConverter.GetBytes(ChecksumOffset));
            }

            socket.Bind(new IPEndPoint(packet.From.Address, 0));
            socket.SendTo(datagram, new IPEndPoint(packet.To.Address, 0));
        }
        catch (SocketException)
        {
            // The address or the route is gone, or the firewall has refused.
        }
    }

    public void Dispose()
    {
        foreach (var socket in _sockets)
        {
            socket.Dispose();
        }
    }

    // Classic BPF, so that the kernel keeps all other UDP traffic from the agent. Only IPv4 shows its header.
    private static void Filter(Socket socket, bool isIPv4)
    {
        const byte LoadHeaderLength = 0xb1;
        const byte LoadIndex = 0x01;
        const byte LoadWordAfterIndex = 0x40;
        const byte SkipUnlessEqual = 0x15;
        const byte Return = 0x06;
        byte[] program =
        [
            .. Step(isIPv4 ? LoadHeaderLength : LoadIndex, 0),
            .. Step(LoadWordAfterIndex, UdpHeader),
            .. Step(SkipUnlessEqual, DataPathProbe.Magic, skipped: 1),
            .. Step(Return, MaxPacket),
            .. Step(Return, 0),
        ];
        var pinned = GC.AllocateArray<byte>(program.Length, pinned: true);
        program.CopyTo(pinned, 0);
        ReadOnlySpan<nint> option = [program.Length / sizeof(ulong), Marshal.UnsafeAddrOfPinnedArrayElement(pinned, 0)];
        socket.SetRawSocketOption(SocketLevel, AttachFilter, MemoryMarshal.AsBytes(option));
        GC.KeepAlive(pinned);

        static byte[] Step(byte code, uint operand, byte skipped = 0) =>
            [code, 0, 0, skipped, .. BitConverter.GetBytes(operand)];
    }

    private void Listen(IPAddress any)
    {
        var socket = new Socket(any.AddressFamily, SocketType.Raw, ProtocolType.Udp);
        _sockets.Add(socket);
        Filter(socket, any.IsIPv4());

        // On [::], .NET's first receive sets an IPv4 option, which a raw IPv6 socket refuses. So that receive starts
        // on a multicast address, which needs no interface. A raw socket can be bound again.
        socket.Bind(new IPEndPoint(any.IsIPv4() ? any : IPAddress.Parse("ff0e::1"), 0));
        _ = ReceiveAsync(socket, new IPEndPoint(any, 0));
        socket.Bind(new IPEndPoint(any, 0));
    }

    private async Task ReceiveAsync(Socket socket, IPEndPoint any)
    {
        var buffer = new byte[MaxPacket];
        try
        {
            while (true)
            {
                var result = await socket.ReceiveMessageFromAsync(buffer, any);
                var start = any.Address.IsIPv4() ? (buffer[0] & 0xf) * 4 : 0;
                if (result.ReceivedBytes > start + UdpHeader && result.PacketInformation.Address is { } local)
                {
                    Queue(((IPEndPoint)result.RemoteEndPoint).Address, local, buffer[start..result.ReceivedBytes]);
                }
            }
        }
        catch (Exception e) when (e is SocketException or ObjectDisposedException)
        {
            // A socket that is not connected gets no ICMP errors, so this one lasts.
            _failure = $"cannot receive on {any.Address}: {e.Message}";
        }
    }

    private void Queue(IPAddress remote, IPAddress local, byte[] datagram)
    {
        var from = new IPEndPoint(remote, BinaryPrimitives.ReadUInt16BigEndian(datagram));
        var to = new IPEndPoint(local, BinaryPrimitives.ReadUInt16BigEndian(datagram.AsSpan(2)));
        if (!remote.IsIPv6LinkLocal && _received.Writer.TryWrite(new PathPacket(from, to, datagram[UdpHeader..])))
        {
            _arrived();
        }
    }
}
