using System.Text;

namespace SwarmOrleans.Proxy;

/// <summary>Parses the headers or trailers of a response. Pure.</summary>
internal static class HeaderBlock
{
    /// <summary>The length up to and with the first empty line; 0 if that has not arrived.</summary>
    /// <exception cref="ForwardingException">The block is too large.</exception>
    public static int LengthOf(ReadOnlySpan<byte> input)
    {
        var length = 0;
        while (input[length..].IndexOf((byte)'\n') is >= 0 and var end)
        {
            var isEmpty = end == 0 || (end == 1 && input[length] == '\r');
            length += end + 1;
            if (isEmpty)
            {
                return length;
            }
        }

        if (input.Length >= ProxyLimits.BufferBytes)
        {
            throw ForwardingException.InvalidResponse($"its headers exceed {ProxyLimits.BufferBytes >> 10} KiB");
        }

        return 0;
    }

    /// <summary>The fields in their order. Folded lines are joined, and lines that are no field left out.</summary>
    public static List<(string Name, string Value)> Parse(ReadOnlySpan<byte> block)
    {
        var fields = new List<(string Name, string Value)>(8);
        foreach (var range in block.Split((byte)'\n'))
        {
            var line = block[range].TrimEnd((byte)'\r');
            if (line.IsEmpty)
            {
                continue;
            }

            if (line[0] is (byte)' ' or (byte)'\t' && fields.Count > 0)
            {
                fields[^1] = (fields[^1].Name, $"{fields[^1].Value} {TextOf(line)}");
                continue;
            }

            var colon = line.IndexOf((byte)':');
            var name = colon < 0 ? "" : Encoding.Latin1.GetString(line[..colon].TrimEnd(" \t"u8));
            if (HttpSyntax.IsToken(name))
            {
                fields.Add((name, TextOf(line[(colon + 1)..])));
            }
        }

        return fields;
    }

    /// <summary>One character for each byte, with spaces for control characters.</summary>
    public static string TextOf(ReadOnlySpan<byte> bytes)
    {
        var text = Encoding.Latin1.GetString(bytes.Trim(" \t"u8));
        if (!bytes.ContainsAnyInRange((byte)0, (byte)0x1F) && !bytes.Contains((byte)0x7F))
        {
            return text;
        }

        return string.Concat(text.Select(c => c is (< ' ' and not '\t') or '\x7F' ? ' ' : c)).Trim(' ');
    }
}
