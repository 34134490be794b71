using System.Globalization;

namespace SwarmOrleans.Proxy;

/// <summary>The status line and headers of a task's response. Pure.</summary>
internal sealed class ResponseHead
{
    private const int StatusStart = 9;
    private const int StatusEnd = 12;

    private ResponseHead(int status, string reason, List<(string Name, string Value)> headers)
    {
        Status = status;
        Reason = reason;
        Headers = headers;
    }

    public int Status { get; }

    public string Reason { get; }

    public List<(string Name, string Value)> Headers { get; }

    public long? ContentLength { get; private set; }

    public bool IsChunked { get; private set; }

    public bool KeepsAlive { get; private set; }

    /// <summary>The protocol that it switches to, or offers.</summary>
    public string? Upgrade { get; private set; }

    /// <summary>Null if the input does not hold all of it yet.</summary>
    /// <param name="input">The bytes received.</param>
    /// <param name="length">How many of them belong to it.</param>
    /// <exception cref="ForwardingException">It is invalid, or its framing is ambiguous.</exception>
    public static ResponseHead? Parse(ReadOnlySpan<byte> input, out int length)
    {
        var version = "HTTP/1."u8;
        if (!version.StartsWith(input[..Math.Min(input.Length, version.Length)]))
        {
            throw ForwardingException.InvalidResponse("it is not plain HTTP/1");
        }

        length = HeaderBlock.LengthOf(input);
        if (length == 0)
        {
            return null;
        }

        var lineEnd = input.IndexOf((byte)'\n');
        var line = input[..lineEnd].TrimEnd((byte)'\r');
        var status = StatusOf(line);
        var reason = HeaderBlock.TextOf(line[StatusEnd..]);
        var head = new ResponseHead(status, reason, HeaderBlock.Parse(input[lineEnd..length]));
        head.ReadFraming(isHttp10: line[version.Length] == '0');
        return head;
    }

    private static int StatusOf(ReadOnlySpan<byte> line)
    {
        var hasShape = line.Length >= StatusEnd
            && line[StatusStart - 1] == ' '
            && (line.Length == StatusEnd || line[StatusEnd] == ' ');
        if (!hasShape || NumberOf(line[StatusStart..StatusEnd]) is not (>= 100 and var status))
        {
            throw ForwardingException.InvalidResponse("it has no valid status line");
        }

        return status;
    }

    private static int NumberOf(ReadOnlySpan<byte> digits) =>
        int.TryParse(digits, NumberStyles.None, CultureInfo.InvariantCulture, out var number) ? number : 0;

    private static bool Is(string text, string expected) => text.Equals(expected, StringComparison.OrdinalIgnoreCase);

    private void ReadFraming(bool isHttp10)
    {
        var closes = false;
        var keepsAlive = !isHttp10;
        foreach (var (name, value) in Headers)
        {
            if (Is(name, "Content-Length"))
            {
                ReadLength(value);
            }
            else if (Is(name, "Transfer-Encoding"))
            {
                ReadEncoding(value);
            }
            else if (Is(name, "Connection"))
            {
                closes |= HttpSyntax.HasToken(value, "close");
                keepsAlive |= HttpSyntax.HasToken(value, "keep-alive");
            }
            else if (Is(name, "Upgrade"))
            {
                Upgrade = value;
            }
        }

        if (IsChunked && ContentLength is not null)
        {
            throw ForwardingException.InvalidResponse("it has both Content-Length and Transfer-Encoding");
        }

        KeepsAlive = keepsAlive && !closes;
    }

    private void ReadLength(string value)
    {
        var isNumber = long.TryParse(value, NumberStyles.None, CultureInfo.InvariantCulture, out var length);
        if (!isNumber || (ContentLength ?? length) != length)
        {
            throw ForwardingException.InvalidResponse("its Content-Length is not one number");
        }

        ContentLength = length;
    }

    private void ReadEncoding(string value)
    {
        if (Is(value, "chunked"))
        {
            IsChunked = true;
        }
        else if (!Is(value, "identity"))
        {
            throw ForwardingException.InvalidResponse("its Transfer-Encoding is not chunked");
        }
    }
}
