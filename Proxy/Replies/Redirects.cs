using Microsoft.AspNetCore.Http;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.Proxy;

/// <summary>Redirects to HTTPS and to another host, both in one step. Pure.</summary>
internal static class Redirects
{
    private const uint HttpPort = 80;
    private const uint HttpsPort = 443;

    /// <summary>Null if the request is for a task.</summary>
    public static Reply? Of(Exchange exchange, ProxySettings settings)
    {
        var route = exchange.Route!.Spec;
        var needsTls = !exchange.Client.IsHttps && !route.PlainHttp;
        if (!needsTls && route.IsForwarded)
        {
            return null;
        }

        // A wildcard can cover its own destination.
        if (route.Redirect.Equals(exchange.Host, StringComparison.OrdinalIgnoreCase))
        {
            return Reply.Refusal(StatusCodes.Status404NotFound, "no route for this host and path");
        }

        var isHttps = needsTls || exchange.Client.IsHttps;
        var port = (uint?)new HostString(exchange.Context.Request.Headers.Host).Port;
        if (needsTls)
        {
            // A client that used the default port came through port forwarding if ours is another.
            port = port is null && settings.HttpPort != HttpPort ? HttpsPort : settings.HttpsPort;
        }

        var scheme = isHttps ? "https" : "http";
        var host = route.IsForwarded ? exchange.Host.ToLowerInvariant() : route.Redirect;
        var suffix = port is null || port == (isHttps ? HttpsPort : HttpPort) ? "" : $":{port}";
        var target = route.IsForwarded ? exchange.Target : exchange.ForwardedTarget;
        var location = $"{scheme}://{host}{suffix}{target}";
        return new Reply(StatusCodes.Status308PermanentRedirect, "") { Location = location };
    }
}
