using System.Text;
using System.Text.Unicode;

namespace SwarmOrleans.Compose.Grammars;

/// <summary>The text of files as people save them: UTF-8 with or without a byte-order mark, and UTF-16 or UTF-32 with one.</summary>
internal static class TextFiles
{
    private static readonly UTF8Encoding Strict = new(encoderShouldEmitUTF8Identifier: true, throwOnInvalidBytes: true);

    /// <exception cref="InvalidValueException">The bytes are not text in one of these encodings.</exception>
    public static string Decode(string field, string file, ReadOnlySpan<byte> bytes)
    {
        using var reader = new StreamReader(new MemoryStream(bytes.ToArray()), Strict);
        string text;
        try
        {
            text = reader.ReadToEnd();
        }
        catch (DecoderFallbackException)
        {
            Utf8.ToUtf16(bytes, new char[bytes.Length], out var valid, out _, replaceInvalidSequences: false);
            var line = bytes[..valid].Count((byte)'\n') + 1;
            throw new InvalidValueException(field, file, $"is not UTF-8 in line {line}; save it as UTF-8");
        }

        // The reader's own UTF-16 and UTF-32 replace invalid bytes, instead of throwing.
        if (reader.CurrentEncoding is not UTF8Encoding && text.Contains('\uFFFD', StringComparison.Ordinal))
        {
            throw new InvalidValueException(field, file, "is not valid UTF-16 or UTF-32; save it as UTF-8");
        }

        if (text.Contains('\0', StringComparison.Ordinal))
        {
            throw new InvalidValueException(
                field, file, "contains a NUL byte (UTF-16 without a byte-order mark?); save it as UTF-8");
        }

        return text;
    }

    /// <summary>The same for a stream, of which at most <paramref name="limit"/> characters are needed.</summary>
    public static string Read(string field, string file, Stream input, int limit)
    {
        var bytes = new byte[(limit + 1) * sizeof(int)];
        var text = Decode(field, file, bytes.AsSpan(0, input.ReadAtLeast(bytes, bytes.Length, false)));
        return text[..Math.Min(text.Length, limit)];
    }
}
