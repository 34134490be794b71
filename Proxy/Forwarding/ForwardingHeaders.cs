using System.Globalization;
using Microsoft.AspNetCore.Http;

namespace SwarmOrleans.Proxy;

/// <summary>The headers that tell a task about the client.</summary>
internal static class ForwardingHeaders
{
    private static readonly string[] Reserved = ["X-Real-IP", "Forwarded", "Forwarded-For"];

    /// <summary>True for a header that a client must not set.</summary>
    public static bool IsReserved(Exchange exchange, string name)
    {
        if (exchange.Route!.Service.Identity?.Contains(name) == true)
        {
            return true;
        }

        if (name is not ['X' or 'x' or 'F' or 'f', ..])
        {
            return false;
        }

        // Some servers read an underscore as a hyphen, and some frameworks believe Forwarded-For.
        var hyphenated = name.Replace('_', '-');
        return hyphenated.StartsWith("X-Forwarded-", StringComparison.OrdinalIgnoreCase)
            || Reserved.Contains(hyphenated, StringComparer.OrdinalIgnoreCase);
    }

    /// <summary>Calls <paramref name="add"/> with the name and value of each.</summary>
    public static void Add<T>(Exchange exchange, T headers, Action<T, string, string> add)
    {
        var received = exchange.Context.Request.Headers;
        Add(exchange.Client, received.Host.ToString(), exchange.StrippedPrefix, headers, add);
        if (!received.ContainsKey(Exchange.IdHeader))
        {
            add(headers, Exchange.IdHeader, exchange.IdText);
        }

        if (exchange.Identity is { } identity)
        {
            foreach (var (name, value) in identity)
            {
                add(headers, name, value);
            }
        }
    }

    /// <summary>Adds those that describe the client and the URL that it has asked for.</summary>
    public static void Add<T>(ClientInfo client, string host, string prefix, T headers, Action<T, string, string> add)
    {
        var port = new HostString(host).Port?.ToString(CultureInfo.InvariantCulture);
        add(headers, ClientInfo.ForHeader, client.ForwardedFor);
        add(headers, ClientInfo.ProtoHeader, client.IsHttps ? "https" : "http");
        add(headers, "X-Forwarded-Host", host);
        add(headers, "X-Forwarded-Port", port ?? (client.IsHttps ? "443" : "80"));
        add(headers, "X-Real-IP", client.Address.ToString());
        if (prefix.Length > 0)
        {
            add(headers, "X-Forwarded-Prefix", prefix);
        }
    }
}
