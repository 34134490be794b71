using System.Buffers.Binary;
using System.Net.Sockets;
using System.Runtime.InteropServices;

namespace SwarmOrleans.Agent.Networks;

/// <summary>A UDP entry of the connection tracking table.</summary>
/// <param name="Destination">The address that the client sends to.</param>
/// <param name="Port">The port that the client sends to.</param>
/// <param name="Backend">The destination address after NAT.</param>
internal readonly record struct UdpFlow(uint Destination, ushort Port, uint Backend);

/// <summary>Deletes conntrack entries over netlink with one scan of the table. The <c>conntrack</c> program needs a scan for each port.</summary>
internal static partial class Conntrack
{
    private const int Netlink = 16, Netfilter = 12, Interrupted = 4, NoEntry = 2;
    private const int Header = 16, FamilyHeader = 4, AttributeHeader = 4;
    private const ushort Error = 2, Done = 3, Get = 0x101, Delete = 0x102, Request = 1, Acknowledge = 4, Dump = 0x300;
    private const ushort OriginalTuple = 1, ReplyTuple = 2, Addresses = 1, Protocol = 2, Source = 1, Destination = 2, Number = 1, DestinationPort = 3;

    /// <exception cref="NetworkException">The kernel refused.</exception>
    public static void DeleteUdp(NetworkNamespace space, Func<UdpFlow, bool> isStale)
    {
        using var socket = space.CreateSocket(Netlink, SocketType.Raw, Netfilter);
        var (buffer, stale) = (new byte[ushort.MaxValue], new List<byte[]>());
        Exchange(socket, Get, Dump, [(byte)AddressFamily.InterNetwork, 0, 0, 0], buffer, entry =>
        {
            if (Parse(entry[FamilyHeader..]) is { } flow && isStale(flow))
            {
                stale.Add(entry.ToArray());
            }
        });
        stale.ForEach(entry => Exchange(socket, Delete, Acknowledge, entry, buffer, _ => { }));
    }

    private static UdpFlow? Parse(ReadOnlySpan<byte> entry) => Find(entry, OriginalTuple, Protocol, Number) is [(byte)ProtocolType.Udp]
        ? new UdpFlow(
            BinaryPrimitives.ReadUInt32BigEndian(Find(entry, OriginalTuple, Addresses, Destination)),
            BinaryPrimitives.ReadUInt16BigEndian(Find(entry, OriginalTuple, Protocol, DestinationPort)),
            BinaryPrimitives.ReadUInt32BigEndian(Find(entry, ReplyTuple, Addresses, Source)))
        : null;

    // Follows a path of nested attributes. The two top bits of a type are flags.
    private static ReadOnlySpan<byte> Find(ReadOnlySpan<byte> attributes, params ReadOnlySpan<ushort> path)
    {
        while (!path.IsEmpty && attributes.Length >= AttributeHeader)
        {
            var length = BitConverter.ToUInt16(attributes);
            var isMatch = (BitConverter.ToUInt16(attributes[2..]) & 0x3fff) == path[0];
            attributes = isMatch ? attributes[AttributeHeader..length] : Skip(attributes, length);
            path = isMatch ? path[1..] : path;
        }

        return attributes;
    }

    private static ReadOnlySpan<byte> Skip(ReadOnlySpan<byte> data, int length) => data[Math.Min((length + 3) & ~3, data.Length)..];

    private static void Exchange(SafeSocketHandle socket, ushort type, ushort flags, byte[] payload, byte[] buffer, Action<ReadOnlySpan<byte>> onEntry)
    {
        byte[] request =
            [.. BitConverter.GetBytes(Header + payload.Length), .. BitConverter.GetBytes(type), .. BitConverter.GetBytes((ushort)(Request | flags)), .. new byte[8], .. payload];
        Call(() => Write(socket, request, request.Length));
        while (true)
        {
            for (ReadOnlySpan<byte> rest = buffer.AsSpan(0, Call(() => Read(socket, buffer, buffer.Length))); !rest.IsEmpty; rest = Skip(rest, BitConverter.ToInt32(rest)))
            {
                var body = rest[Header..BitConverter.ToInt32(rest)];
                if (BitConverter.ToUInt16(rest[4..]) is not (Done or Error))
                {
                    onEntry(body);
                }
                else if (-BitConverter.ToInt32(body) is not (0 or NoEntry) and var error)
                {
                    throw Failure(error);
                }
                else
                {
                    return;
                }
            }
        }
    }

    private static int Call(Func<nint> call) => call() is >= 0 and var count ? (int)count
        : Marshal.GetLastPInvokeError() is not Interrupted and var error ? throw Failure(error)
        : Call(call);

    private static NetworkException Failure(int error) => new($"cannot delete conntrack entries: {Marshal.GetPInvokeErrorMessage(error)}");

    [LibraryImport("libc", EntryPoint = "read", SetLastError = true)]
    private static partial nint Read(SafeSocketHandle socket, Span<byte> buffer, nint length);

    [LibraryImport("libc", EntryPoint = "write", SetLastError = true)]
    private static partial nint Write(SafeSocketHandle socket, ReadOnlySpan<byte> buffer, nint length);
}
