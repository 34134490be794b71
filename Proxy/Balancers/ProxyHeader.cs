using System.Buffers.Binary;
using System.Globalization;
using System.Net;
using System.Net.Sockets;
using System.Text;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.Proxy.Balancers;

/// <summary>The header of HAProxy's PROXY protocol, in version 1 or 2. Pure.</summary>
/// <param name="Length">Its bytes; 0 if the connection begins with something else.</param>
/// <param name="Source">The client; null if it names none, as for a health check.</param>
internal readonly record struct ProxyHeader(int Length, IPEndPoint? Source)
{
    public const int MaxBytes = 8 << 10;

    private const int MaxLineBytes = 107;
    private const int FixedBytes = 16;
    private const byte LocalCommand = 0x20;
    private const byte ProxyCommand = 0x21;
    private const byte Unspecified = 0x00;
    private const byte Tcp4 = 0x11;
    private const byte Tcp6 = 0x21;
    private const byte UnixStream = 0x31;

    private static ReadOnlySpan<byte> TextSignature => "PROXY "u8;

    private static ReadOnlySpan<byte> BinarySignature => "\r\n\r\n\0\r\nQUIT\n"u8;

    /// <summary>Null if more bytes are needed.</summary>
    /// <exception cref="InvalidDataException">It is malformed or too long.</exception>
    public static ProxyHeader? Parse(ReadOnlySpan<byte> input)
    {
        if (input.StartsWith(TextSignature))
        {
            return ParseText(input[..Math.Min(input.Length, MaxLineBytes)]);
        }

        if (input.StartsWith(BinarySignature))
        {
            return input.Length < FixedBytes ? null : ParseBinary(input);
        }

        return TextSignature.StartsWith(input) || BinarySignature.StartsWith(input) ? null : new ProxyHeader(0, null);
    }

    private static ProxyHeader? ParseText(ReadOnlySpan<byte> input)
    {
        var end = input.IndexOf("\r\n"u8);
        if (end < 0)
        {
            Require(input.Length < MaxLineBytes, "its line is too long");
            return null;
        }

        var words = Encoding.Latin1.GetString(input[..end]).Split(' ');
        if (words[1] == "UNKNOWN")
        {
            return new ProxyHeader(end + 2, null);
        }

        Require(words is [_, "TCP4" or "TCP6", _, _, _, _], "its line is malformed");
        var source = EndPointOf(words[2], words[4]);
        var isIPv6 = source?.AddressFamily == AddressFamily.InterNetworkV6;
        Require(source is not null && EndPointOf(words[3], words[5]) is not null, "an address or port is malformed");
        Require(isIPv6 == (words[1] == "TCP6"), "its address is of another family");
        return new ProxyHeader(end + 2, source);
    }

    private static IPEndPoint? EndPointOf(string address, string port) =>
        !address.Contains('/', StringComparison.Ordinal)
        && RouteSyntax.ParseRange(address) is { } range
        && ushort.TryParse(port, NumberStyles.None, CultureInfo.InvariantCulture, out var number)
            ? new IPEndPoint(range.BaseAddress, number)
            : null;

    // Extensions follow the addresses, and are skipped.
    private static ProxyHeader? ParseBinary(ReadOnlySpan<byte> input)
    {
        var command = input[12];
        var family = input[13];
        var length = FixedBytes + BinaryPrimitives.ReadUInt16BigEndian(input[14..]);
        Require(command is LocalCommand or ProxyCommand, "its version or command is unknown");
        Require(length <= MaxBytes, "it is too long");
        if (input.Length < length)
        {
            return null;
        }

        if (command == LocalCommand || family is Unspecified or UnixStream)
        {
            return new ProxyHeader(length, null);
        }

        var body = input[FixedBytes..length];
        var size = family == Tcp4 ? 4 : 16;
        Require(family is Tcp4 or Tcp6 && body.Length >= 2 * (size + sizeof(ushort)), "it has no TCP addresses");
        var port = BinaryPrimitives.ReadUInt16BigEndian(body[(2 * size)..]);
        return new ProxyHeader(length, new IPEndPoint(new IPAddress(body[..size]), port));
    }

    private static void Require(bool holds, string fault)
    {
        if (!holds)
        {
            throw new InvalidDataException($"invalid PROXY header: {fault}");
        }
    }
}
