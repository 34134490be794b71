using System.Text;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;

namespace SwarmOrleans.Proxy;

/// <summary>
/// Lets HTTP/2 paths with # or bytes above ASCII past Kestrel, which refuses them: each becomes a backtick and two
/// letters, as does a backtick. It only decodes.
/// </summary>
internal sealed class PathEncoding : Encoding
{
    private const char Escape = '`';
    private const byte Delete = 0x7F;

    public static PathEncoding Instance { get; } = new();

    /// <summary>The target as the client sent it, with one character for each byte.</summary>
    public static string RawTargetOf(HttpContext context)
    {
        var target = context.Features.GetRequiredFeature<IHttpRequestFeature>().RawTarget;
        if (!HttpProtocol.IsHttp2(context.Request.Protocol) || !target.Contains(Escape, StringComparison.Ordinal))
        {
            return target;
        }

        var raw = new StringBuilder(target.Length);
        for (var i = 0; i < target.Length; i++)
        {
            if (target[i] == Escape && i + 2 < target.Length)
            {
                raw.Append((char)(((target[i + 1] - 'a') << 4) | (target[i + 2] - 'a')));
                i += 2;
            }
            else
            {
                raw.Append(target[i]);
            }
        }

        return raw.ToString();
    }

    public override int GetCharCount(byte[] bytes, int index, int count)
    {
        var length = count;
        foreach (var value in bytes.AsSpan(index, count))
        {
            length += IsEscaped(value) ? 2 : 0;
        }

        return length;
    }

    public override int GetChars(byte[] bytes, int byteIndex, int byteCount, char[] chars, int charIndex)
    {
        var next = charIndex;
        foreach (var value in bytes.AsSpan(byteIndex, byteCount))
        {
            if (IsEscaped(value))
            {
                chars[next++] = Escape;
                chars[next++] = (char)('a' + (value >> 4));
                chars[next++] = (char)('a' + (value & 0xF));
            }
            else
            {
                chars[next++] = (char)value;
            }
        }

        return next - charIndex;
    }

    public override int GetMaxCharCount(int byteCount) => 3 * byteCount;

    public override int GetByteCount(char[] chars, int index, int count) => throw new NotSupportedException();

    public override int GetBytes(char[] chars, int charIndex, int charCount, byte[] bytes, int byteIndex) =>
        throw new NotSupportedException();

    public override int GetMaxByteCount(int charCount) => throw new NotSupportedException();

    private static bool IsEscaped(byte value) => value is >= Delete or (byte)'#' or (byte)Escape;
}
