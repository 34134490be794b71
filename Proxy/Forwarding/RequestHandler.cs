using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using SwarmOrleans.Contracts;
using Yarp.ReverseProxy.Forwarder;

namespace SwarmOrleans.Proxy;

/// <summary>Decides whether a request is answered, refused, redirected or forwarded.</summary>
internal sealed class RequestHandler(ProxyState state, IHttpForwarder forwarder, TimeProvider time)
{
    private const string ChallengePrefix = "/.well-known/acme-challenge/";

    public Task HandleAsync(HttpContext context)
    {
        var host = new HostString(context.Request.Headers.Host).Host.TrimEnd('.');
        if (RequestTarget.Parse(context.Features.GetRequiredFeature<IHttpRequestFeature>().RawTarget) is not { } target)
        {
            return ReplyAsync(context, StatusCodes.Status400BadRequest, "invalid request target\n");
        }

        var routes = state.Routes.Of(host);
        if (OwnResponse(target, routes) is { } text)
        {
            return ReplyAsync(context, StatusCodes.Status200OK, text);
        }

        if (RouteTable.Match(routes, target) is not { } route)
        {
            return ReplyAsync(context, StatusCodes.Status404NotFound, "no route for this host and path\n");
        }

        // The task gets the raw path, so //admin must not pass the route / and bypass the allow-list of /admin.
        return routes[0].Spec.Path.Length > 0 && (RequestTarget.Normalize(target) is not { } normal || RouteTable.Match(routes, normal) != route)
            ? ReplyAsync(context, StatusCodes.Status400BadRequest, "ambiguous path\n")
            : ServeAsync(context, route, target);
    }

    private static Task ReplyAsync(HttpContext context, int status, string text)
    {
        (context.Response.StatusCode, context.Response.ContentType, context.Response.ContentLength) = (status, "text/plain", text.Length);
        return context.Response.WriteAsync(text);
    }

    private Task ServeAsync(HttpContext context, Route route, string target)
    {
        if (ClientInfo.Of(context.Request, context.Connection.RemoteIpAddress!, state.TrustedProxies) is not { } client)
        {
            return ReplyAsync(context, StatusCodes.Status400BadRequest, $"invalid {ClientInfo.ForHeader}\n");
        }

        if (route.Allowed?.Contains(client.Address) == false)
        {
            return ReplyAsync(context, StatusCodes.Status403Forbidden, "this address is not allowed\n");
        }

        if (client.IsHttps || route.Spec.PlainHttp)
        {
            return new Exchange(route, target, client, time).ForwardAsync(context, forwarder);
        }

        // A client that used the default port came through port forwarding if ours is another.
        var port = new HostString(context.Request.Headers.Host).Port is null && state.Settings!.HttpPort != 80 ? 443 : state.Settings!.HttpsPort;
        context.Response.Headers.Location = $"https://{route.Spec.Host}{(port == 443 ? "" : $":{port}")}{target}";
        return ReplyAsync(context, StatusCodes.Status308PermanentRedirect, "");
    }

    // The answer to a challenge is its token and the account's thumbprint, so a node can give it before it has the route. Plain HTTP hosts answer their own.
    private string? OwnResponse(string target, Route[] routes) =>
        target == ProxyProtocol.ProbePath ? state.Settings!.AcmeThumbprint
        : target.StartsWith(ChallengePrefix, StringComparison.Ordinal) && target[ChallengePrefix.Length..] is { Length: > 0 and <= 128 } token
            && token.All(c => char.IsAsciiLetterOrDigit(c) || c is '-' or '_') && (routes.Length == 0 || Array.Exists(routes, r => !r.Spec.PlainHttp))
            ? $"{token}.{state.Settings!.AcmeThumbprint}"
        : null;
}
