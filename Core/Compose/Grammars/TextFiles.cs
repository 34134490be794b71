using System.Text;

namespace SwarmOrleans.Compose.Grammars;

/// <summary>The text of files as people save them: UTF-8 with or without a byte-order mark, and UTF-16 or UTF-32 with one.</summary>
internal static class TextFiles
{
    private static readonly Encoding[] Encodings =
    [
        new UTF32Encoding(bigEndian: false, byteOrderMark: true, throwOnInvalidCharacters: true),
        new UTF32Encoding(bigEndian: true, byteOrderMark: true, throwOnInvalidCharacters: true),
        new UnicodeEncoding(bigEndian: false, byteOrderMark: true, throwOnInvalidBytes: true),
        new UnicodeEncoding(bigEndian: true, byteOrderMark: true, throwOnInvalidBytes: true),
        new UTF8Encoding(encoderShouldEmitUTF8Identifier: true, throwOnInvalidBytes: true),
    ];

    /// <exception cref="InvalidValueException">The bytes are not text in one of these encodings.</exception>
    public static string Decode(string field, string file, ReadOnlySpan<byte> bytes)
    {
        var encoding = Encodings[^1];
        var mark = 0;
        foreach (var candidate in Encodings)
        {
            if (bytes.StartsWith(candidate.Preamble))
            {
                (encoding, mark) = (candidate, candidate.Preamble.Length);
                break;
            }
        }

        try
        {
            var text = encoding.GetString(bytes[mark..]);
            return text.Contains('\0', StringComparison.Ordinal)
                ? throw new InvalidValueException(field, file, "contains a NUL byte (UTF-16 without a byte-order mark?); save it as UTF-8")
                : text;
        }
        catch (DecoderFallbackException e)
        {
            var line = bytes[..Math.Clamp(mark + e.Index, 0, bytes.Length)].Count((byte)'\n') + 1;
            throw new InvalidValueException(field, file, $"is not UTF-8 in line {line}; save it as UTF-8");
        }
    }
}
