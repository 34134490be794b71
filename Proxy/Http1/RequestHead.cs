using System.Globalization;
using System.Security.Cryptography;

namespace SwarmOrleans.Proxy;

/// <summary>Writes the request line and the headers that a task gets.</summary>
internal static class RequestHead
{
    /// <param name="buffer">The destination.</param>
    /// <param name="exchange">The request.</param>
    /// <param name="upgrade">The protocol to switch to, if any.</param>
    public static void Write(SendBuffer buffer, Exchange exchange, string? upgrade)
    {
        var request = exchange.Context.Request;

        // HTTP/2 opens a WebSocket with CONNECT, and without a key.
        var isExtendedConnect = upgrade is not null && exchange.IsHttp2;
        buffer.Write(isExtendedConnect ? "GET" : request.Method);
        buffer.Write(" ");
        buffer.Write(exchange.ForwardedTarget);
        buffer.Write(" HTTP/1.1\r\n");
        buffer.WriteHeader("Host", request.Headers.Host);
        foreach (var (name, values) in request.Headers)
        {
            if (IsForwarded(exchange, name))
            {
                foreach (var value in values)
                {
                    buffer.WriteHeader(name, value);
                }
            }
        }

        ForwardingHeaders.Add(exchange, buffer, static (to, name, value) => to.WriteHeader(name, value));
        if (upgrade is not null)
        {
            buffer.WriteHeader("Connection", "Upgrade");
            buffer.WriteHeader("Upgrade", upgrade);
        }

        if (isExtendedConnect)
        {
            buffer.WriteHeader("Sec-WebSocket-Key", Convert.ToBase64String(RandomNumberGenerator.GetBytes(16)));
        }
        else
        {
            WriteFraming(buffer, exchange);
        }

        buffer.Write("\r\n");
    }

    public static bool IsForwarded(Exchange exchange, string name) => HttpSyntax.IsToken(name)
        && !HttpSyntax.IsHopByHop(name)
        && !ForwardingHeaders.IsReserved(exchange, name)
        && !name.Equals("Host", StringComparison.OrdinalIgnoreCase);

    private static void WriteFraming(SendBuffer buffer, Exchange exchange)
    {
        var request = exchange.Context.Request;
        if (exchange.HasBody && request.ContentLength is { } length)
        {
            buffer.WriteHeader("Content-Length", length.ToString(CultureInfo.InvariantCulture));
        }
        else if (exchange.HasBody)
        {
            buffer.WriteHeader("Transfer-Encoding", "chunked");
        }
        else if (request.ContentLength is not null || request.Method is "POST" or "PUT" or "PATCH")
        {
            // Some servers answer these methods with 411 otherwise.
            buffer.WriteHeader("Content-Length", "0");
        }
    }
}
