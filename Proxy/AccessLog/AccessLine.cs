using System.Net;
using SwarmOrleans.Contracts;
using static System.Globalization.CultureInfo;

namespace SwarmOrleans.Proxy;

/// <summary>Formats an entry as <see cref="AccessLogFormat"/> says, without allocating. Pure.</summary>
internal ref struct AccessLine
{
    private const int LongestEscape = 6;

    private readonly Span<byte> _buffer;
    private int _length;

    private AccessLine(Span<byte> buffer) => _buffer = buffer;

    private static ReadOnlySpan<byte> Ellipsis => "..."u8;

    /// <summary>Returns the line's length. The buffer must have room for the longest line.</summary>
    public static int Format(in AccessEntry entry, long generation, long offset, Span<byte> buffer)
    {
        var line = new AccessLine(buffer);
        line.AddMicroseconds(entry.Time - DateTimeOffset.UnixEpoch);
        line.AddAddress(entry.Client);
        line.AddText(entry.Method, AccessLogFormat.MaxWordLength);
        line.AddText(entry.Host, AccessLogFormat.MaxTextLength);
        line.AddText(PathOf(entry.Target), AccessLogFormat.MaxPathLength);
        line.AddNumber(entry.Status);
        line.AddMicroseconds(entry.Duration);
        line.AddText(entry.Route?.Spec.Host, AccessLogFormat.MaxTextLength);
        line.AddText(entry.Route?.ServiceId, AccessLogFormat.MaxWordLength);
        line.AddText(entry.TaskId, AccessLogFormat.MaxWordLength);
        line.AddNumber(entry.RequestId, "x16");
        line.AddText(entry.Cause, AccessLogFormat.MaxTextLength, lowest: ' ');
        line.Append(AccessLogFormat.ChecksumOf(buffer[..line._length], generation, offset), "x8");
        line.Append('\n');
        return line._length;
    }

    /// <summary>The target without what may hold credentials: its query, fragment and authority.</summary>
    private static ReadOnlySpan<char> PathOf(ReadOnlySpan<char> target)
    {
        var end = target.IndexOfAny('?', '#');
        var path = end < 0 ? target : target[..end];
        if (path is ['/', ..] or "*")
        {
            return path;
        }

        var scheme = path.IndexOf("://");
        if (scheme < 0)
        {
            return "";
        }

        var authorityAndPath = path[(scheme + "://".Length)..];
        var slash = authorityAndPath.IndexOf('/');
        return slash < 0 ? "/" : authorityAndPath[slash..];
    }

    private void AddMicroseconds(TimeSpan span) => AddNumber(Math.Max(0, span.Ticks / TimeSpan.TicksPerMicrosecond));

    private void AddNumber<T>(T number, string? format = null)
        where T : IUtf8SpanFormattable
    {
        Append(number, format);
        Append('\t');
    }

    private void AddAddress(IPAddress address)
    {
        address.TryFormat(_buffer[_length..], out var written);
        _length += written;
        Append('\t');
    }

    private void AddText(ReadOnlySpan<char> text, int maxLength, char lowest = '!')
    {
        var cutAt = _length + maxLength - LongestEscape - Ellipsis.Length;
        foreach (var character in text)
        {
            if (_length > cutAt)
            {
                Ellipsis.CopyTo(_buffer[_length..]);
                _length += Ellipsis.Length;
                break;
            }

            if (character >= lowest && character <= '~' && character != '\\')
            {
                Append(character);
            }
            else
            {
                AppendEscape(character);
            }
        }

        Append('\t');
    }

    private void AppendEscape(char character)
    {
        var isByte = character <= byte.MaxValue;
        Append('\\');
        Append(isByte ? 'x' : 'u');
        Append((int)character, isByte ? "x2" : "x4");
    }

    private void Append(char character) => _buffer[_length++] = (byte)character;

    private void Append<T>(T number, string? format)
        where T : IUtf8SpanFormattable
    {
        number.TryFormat(_buffer[_length..], out var written, format, InvariantCulture);
        _length += written;
    }
}
