using System.Net.Sockets;
using System.Runtime.InteropServices;

namespace SwarmOrleans.Agent.Networks;

/// <summary>A netlink socket in one network namespace, for one caller at a time. Its calls block.</summary>
internal sealed partial class NetlinkSocket : IDisposable
{
    private const int Family = 16;
    private const int RouteProtocol = 0;
    private const int NetfilterProtocol = 12;
    private const int HeaderSize = 16;
    private const int RequestFlag = 1;
    private const int KernelPort = 0;
    private const ushort Error = 2;
    private const ushort Done = 3;

    // The kernel puts no more into one datagram.
    private const int MaxDatagram = 32 << 10;

    private readonly SafeSocketHandle _handle;
    private int _nextSequence = 1;

    private NetlinkSocket(NetworkNamespace space, int protocol) =>
        _handle = space.CreateSocket(Family, SocketType.Raw, protocol);

    /// <summary>For links, addresses and routes.</summary>
    public static NetlinkSocket OpenRoute(NetworkNamespace space) => new(space, RouteProtocol);

    /// <summary>For nftables and connection tracking.</summary>
    public static NetlinkSocket OpenNetfilter(NetworkNamespace space) => new(space, NetfilterProtocol);

    /// <summary>Sends the messages in one datagram, and reads replies up to the first error.</summary>
    /// <returns>False if that is its message's <see cref="NetlinkMessage.ExpectedError"/>.</returns>
    /// <exception cref="NetworkException">The kernel refused.</exception>
    public bool Send(params ReadOnlySpan<NetlinkMessage> messages) => Exchange(messages, onReply: null);

    /// <summary>The body of the reply; null after the message's expected error.</summary>
    /// <exception cref="NetworkException">The kernel refused.</exception>
    public byte[]? Get(NetlinkMessage message)
    {
        byte[]? body = null;
        Exchange([message], reply => body = reply.ToArray());
        return body;
    }

    /// <summary>Passes on the body of each reply.</summary>
    /// <exception cref="NetworkException">The kernel refused.</exception>
    public void Dump(NetlinkMessage message, Action<ReadOnlySpan<byte>> onReply) => Exchange([message], onReply);

    public void Dispose() => _handle.Dispose();

    private bool Exchange(ReadOnlySpan<NetlinkMessage> messages, Action<ReadOnlySpan<byte>>? onReply)
    {
        var firstSequence = _nextSequence;
        var unanswered = Write(messages);
        Span<byte> buffer = stackalloc byte[MaxDatagram];
        scoped ReadOnlySpan<byte> received = [];
        while (unanswered > 0)
        {
            if (received.IsEmpty)
            {
                received = buffer[..Read(buffer, messages[0])];
            }

            var length = BitConverter.ToInt32(received);
            var type = BitConverter.ToUInt16(received[4..]);
            var index = BitConverter.ToInt32(received[8..]) - firstSequence;
            var body = received[HeaderSize..length];
            received = NetlinkAttribute.Skip(received, length);
            if (index < 0)
            {
                // It is left from an exchange that ended with an error.
                continue;
            }

            if (type is not (Error or Done))
            {
                onReply?.Invoke(body);
                continue;
            }

            var error = -BitConverter.ToInt32(body);
            if (error == 0)
            {
                unanswered--;
            }
            else if (error == messages[index].ExpectedError)
            {
                return false;
            }
            else
            {
                throw Failure(messages[index], error);
            }
        }

        return true;
    }

    // Returns how many of them the kernel answers.
    private int Write(ReadOnlySpan<NetlinkMessage> messages)
    {
        using var stream = new MemoryStream();
        var answered = 0;
        foreach (var message in messages)
        {
            stream.Write(BitConverter.GetBytes(HeaderSize + message.Body.Length));
            stream.Write(BitConverter.GetBytes(message.Type));
            stream.Write(BitConverter.GetBytes((ushort)(RequestFlag | message.Flags)));
            stream.Write(BitConverter.GetBytes(_nextSequence++));
            stream.Write(BitConverter.GetBytes(KernelPort));
            stream.Write(message.Body);
            answered += message.IsAnswered ? 1 : 0;
        }

        while (WriteSocket(_handle, stream.GetBuffer(), (nint)stream.Length) < 0)
        {
            ThrowUnlessInterrupted(messages[0]);
        }

        return answered;
    }

    private int Read(Span<byte> buffer, NetlinkMessage request)
    {
        nint count;
        while ((count = ReadSocket(_handle, buffer, buffer.Length)) < 0)
        {
            ThrowUnlessInterrupted(request);
        }

        return (int)count;
    }

    private static void ThrowUnlessInterrupted(NetlinkMessage request)
    {
        var error = Marshal.GetLastPInvokeError();
        if (error != Errno.Interrupted)
        {
            throw Failure(request, error);
        }
    }

    private static NetworkException Failure(NetlinkMessage request, int error) =>
        new($"cannot {request.Purpose}: {Marshal.GetPInvokeErrorMessage(error)}");

    [LibraryImport("libc", EntryPoint = "read", SetLastError = true)]
    private static partial nint ReadSocket(SafeSocketHandle socket, Span<byte> buffer, nint length);

    [LibraryImport("libc", EntryPoint = "write", SetLastError = true)]
    private static partial nint WriteSocket(SafeSocketHandle socket, ReadOnlySpan<byte> buffer, nint length);
}
