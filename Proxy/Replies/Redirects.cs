using Microsoft.AspNetCore.Http;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.Proxy;

/// <summary>Redirects to HTTPS and to another host or path, both in one step. Pure.</summary>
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
        var keepsHost = route.IsForwarded || route.RedirectsToPath;
        var host = keepsHost ? exchange.Host.ToLowerInvariant() : route.Redirect;
        var suffix = port is null || port == (isHttps ? HttpsPort : HttpPort) ? "" : $":{port}";
        var target = route switch
        {
            { IsForwarded: true } => exchange.Target,
            { RedirectsToPath: true } => DestinationOf(route, exchange.Target),
            _ => exchange.ForwardedTarget,
        };
        var location = target.StartsWith('/') ? $"{scheme}://{host}{suffix}{target}" : target;

        // Browsers keep a permanent redirect, and the console's port can change.
        var status = exchange.Route.ServiceId == ConsoleSpec.ItemId
            ? StatusCodes.Status307TemporaryRedirect
            : StatusCodes.Status308PermanentRedirect;
        return new Reply(status, "") { Location = location };
    }

    // The request's query is kept unless the destination has one.
    private static string DestinationOf(ServiceRoute route, string target)
    {
        var asked = Split(target);
        var given = Split(route.Redirect);
        var rest = route.StripPrefix ? asked.Path[route.Path.Length..] : "";
        var path = rest.Length > 0 ? given.Path.TrimEnd('/') + rest : given.Path;
        return path + (given.Query.Length > 0 ? given.Query : asked.Query) + given.Fragment;
    }

    private static (string Path, string Query, string Fragment) Split(string text)
    {
        var beforeFragment = text.Split('#')[0];
        var path = beforeFragment.Split('?')[0];
        return (path, beforeFragment[path.Length..], text[beforeFragment.Length..]);
    }
}
