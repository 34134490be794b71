using System.Globalization;
using System.Net.Sockets;
using System.Text;

namespace SwarmOrleans.Agent.Networks;

/// <summary>
/// An HTTP/1.1 request or response of Docker's plugin protocol: a JSON body with a Content-Length, one exchange per connection. A web server would exceed the
/// daemon's memory budget.
/// </summary>
internal sealed record PluginMessage(string StartLine, byte[] Body)
{
    // ProgramExternalConnectivity lists every port of a container.
    private const int MaxBody = 16 << 20, MaxHeaders = 16 << 10;
    private const string LengthHeader = "Content-Length:";

    /// <summary>The process at the other end of a Unix socket; 0 if it is outside this PID namespace.</summary>
    public static int PeerProcessOf(Socket socket)
    {
        const int SocketLevel = 1, PeerCredentials = 17;
        Span<byte> credentials = stackalloc byte[12];
        socket.GetRawSocketOption(SocketLevel, PeerCredentials, credentials);
        return BitConverter.ToInt32(credentials);
    }

    /// <exception cref="IOException">The message is incomplete or too large.</exception>
    public static async Task<PluginMessage> ReadAsync(Stream stream, CancellationToken cancellationToken)
    {
        var buffer = new byte[MaxHeaders];
        int filled = 0, end;
        while ((end = buffer.AsSpan(0, filled).IndexOf("\r\n\r\n"u8)) < 0)
        {
            var count = filled < buffer.Length ? await stream.ReadAsync(buffer.AsMemory(filled), cancellationToken) : 0;
            filled += count > 0 ? count : throw new IOException($"the HTTP headers are incomplete or larger than {MaxHeaders} bytes");
        }

        var lines = Encoding.ASCII.GetString(buffer, 0, end).Split("\r\n");
        var header = Array.Find(lines, l => l.StartsWith(LengthHeader, StringComparison.OrdinalIgnoreCase))?[LengthHeader.Length..] ?? "0";
        if (!int.TryParse(header, CultureInfo.InvariantCulture, out var length) || length is < 0 or > MaxBody)
        {
            throw new IOException($"Content-Length must be from 0 to {MaxBody}");
        }

        var (body, buffered) = (new byte[length], Math.Min(length, filled - end - 4));
        Array.Copy(buffer, end + 4, body, 0, buffered);
        await stream.ReadExactlyAsync(body.AsMemory(buffered), cancellationToken);
        return new PluginMessage(lines[0], body);
    }

    public ValueTask WriteAsync(Stream stream, CancellationToken cancellationToken) => stream.WriteAsync(
        (byte[])[.. Encoding.ASCII.GetBytes($"{StartLine}\r\nContent-Type: application/json\r\nConnection: close\r\n{LengthHeader} {Body.Length}\r\n\r\n"), .. Body], cancellationToken);
}
