using System.Buffers.Binary;
using System.Net;
using System.Text;

namespace SwarmOrleans.Agent.Networks;

/// <summary>The question of a DNS query, and responses to it (RFC 1035). Queries that the swarm does not answer are forwarded unparsed.</summary>
/// <param name="Name">The name in lower case, without a trailing dot.</param>
/// <param name="Type">The record type.</param>
/// <param name="End">Offset of the question's end in the message.</param>
internal readonly record struct DnsQuestion(string Name, ushort Type, int End)
{
    public const ushort A = 1, Ptr = 12, Mx = 15, Aaaa = 28;

    private const int Header = 12, RecordHeader = 12, MaxLabel = 63, MaxName = 253, PlainUdp = 512;
    private const ushort Response = 0x8080, Truncated = 0x0200, RecursionDesired = 0x0100, KindBits = 0xf800, ServerFailure = 2;
    public const byte TtlSeconds = 2;

    private const byte Edns = 41;

    /// <summary>Null for anything but a standard query with one question.</summary>
    public static DnsQuestion? TryParse(ReadOnlySpan<byte> message)
    {
        if (message.Length < Header || (Word(message, 2) & KindBits) != 0 || Word(message, 4) != 1)
        {
            return null;
        }

        var name = new StringBuilder();
        var at = Header;
        while (at < message.Length && message[at] is > 0 and <= MaxLabel and var length && at + 1 + length < message.Length)
        {
            name.Append(name.Length > 0 ? "." : "").Append(Encoding.Latin1.GetString(message.Slice(at + 1, length)));
            at += 1 + length;
        }

        return at + 5 <= message.Length && message[at] == 0 && name.Length <= MaxName
            ? new DnsQuestion(name.ToString().ToLowerInvariant(), Word(message, at + 1), at + 5)
            : null;
    }

    /// <summary>True if the name fits into a DNS message.</summary>
    public static bool IsValidName(string name) => name.Length <= MaxName && Array.TrueForAll(name.Split('.'), label => label.Length is > 0 and <= MaxLabel);

    /// <summary>A query for a valid name.</summary>
    public static byte[] Query(string name, ushort type) => [0, 1, 1, 0, 0, 1, 0, 0, 0, 0, 0, 0, .. Encode(name), (byte)(type >> 8), (byte)type, 0, 1];

    /// <summary>Number of records in a response's answer section.</summary>
    public static int CountAnswers(ReadOnlySpan<byte> response) => response.Length < Header ? 0 : Word(response, 6);

    /// <summary>Builds the response.</summary>
    /// <param name="query">The message with this question.</param>
    /// <param name="values">Addresses for type A, names for type PTR. Other types get an empty answer.</param>
    /// <param name="isTcp">Over UDP, a response that exceeds the client's buffer is truncated.</param>
    public byte[] Answer(ReadOnlySpan<byte> query, IReadOnlyList<string> values, bool isTcp)
    {
        var limit = isTcp ? ushort.MaxValue : query[End..] is [0, 0, Edns, _, _, ..] ? Math.Max(PlainUdp, (int)Word(query, End + 3)) : PlainUdp;
        var (wanted, count) = (Type is A or Ptr ? values.Count : 0, 0);
        using var stream = new MemoryStream();
        stream.Write(query[..End]);
        for (; count < wanted; count++)
        {
            var data = Type == A ? IPAddress.Parse(values[count]).GetAddressBytes() : Encode(values[count]);
            if (stream.Length + RecordHeader + data.Length > limit)
            {
                break;
            }

            // The owner name is a pointer to the question; the class is IN.
            stream.Write([0xc0, Header, 0, (byte)Type, 0, 1, 0, 0, 0, TtlSeconds, 0, (byte)data.Length]);
            stream.Write(data);
        }

        var response = stream.ToArray();
        Put(response, 2, Response | (Word(query, 2) & RecursionDesired) | (count < wanted ? Truncated : 0));
        Put(response, 6, count);
        Put(response, 8, 0);
        Put(response, 10, 0);
        return response;
    }

    /// <summary>Builds a SERVFAIL response.</summary>
    public byte[] Fail(ReadOnlySpan<byte> query)
    {
        var response = Answer(query, [], isTcp: false);
        Put(response, 2, Word(response, 2) | ServerFailure);
        return response;
    }

    private static byte[] Encode(string name) => Encoding.Latin1.GetBytes(string.Concat(Array.ConvertAll(name.Split('.'), label => (char)label.Length + label)) + '\0');

    private static ushort Word(ReadOnlySpan<byte> message, int at) => BinaryPrimitives.ReadUInt16BigEndian(message[at..]);

    private static void Put(byte[] message, int at, int value) => BinaryPrimitives.WriteUInt16BigEndian(message.AsSpan(at), (ushort)value);
}
