using System.Buffers;

namespace SwarmOrleans.Proxy;

/// <summary>Recognizes a TLS library by its ClientHello (RFC 8446, 4.1.2). Pure.</summary>
internal static class ClientHello
{
    // The record header, the handshake header, the version and the random.
    private const int FixedBytes = 5 + 4 + 2 + 32;
    private const ushort Aes128Ccm = 0x1304;
    private const ushort EcdheEcdsaAes128Ccm = 0xC0AC;
    private const ushort RecordSizeLimit = 28;

    /// <summary>
    /// GnuTLS offers both a CCM cipher suite and the record_size_limit extension. Firefox has only the extension, and
    /// some builds of OpenSSL only the suite. False for anything malformed.
    /// </summary>
    public static bool IsFromGnuTls(ReadOnlySequence<byte> received)
    {
        var reader = new SequenceReader<byte>(received);
        if (!reader.TryReadExact(FixedBytes, out _) || !TrySkipShortVector(ref reader))
        {
            return false;
        }

        return TryReadVector(ref reader, out var cipherSuites)
            && HasCcm(cipherSuites)
            && TrySkipShortVector(ref reader)
            && TryReadVector(ref reader, out var extensions)
            && HasRecordSizeLimit(extensions);
    }

    private static bool HasCcm(ReadOnlySequence<byte> cipherSuites)
    {
        var reader = new SequenceReader<byte>(cipherSuites);
        while (reader.TryReadBigEndian(out short suite))
        {
            if ((ushort)suite is Aes128Ccm or EcdheEcdsaAes128Ccm)
            {
                return true;
            }
        }

        return false;
    }

    private static bool HasRecordSizeLimit(ReadOnlySequence<byte> extensions)
    {
        var reader = new SequenceReader<byte>(extensions);
        while (reader.TryReadBigEndian(out short type) && TryReadVector(ref reader, out _))
        {
            if (type == RecordSizeLimit)
            {
                return true;
            }
        }

        return false;
    }

    // The session ID and the compression methods have a length of one byte.
    private static bool TrySkipShortVector(ref SequenceReader<byte> reader) =>
        reader.TryRead(out var length) && reader.TryReadExact(length, out _);

    private static bool TryReadVector(ref SequenceReader<byte> reader, out ReadOnlySequence<byte> content)
    {
        content = default;
        return reader.TryReadBigEndian(out short length) && reader.TryReadExact((ushort)length, out content);
    }
}
