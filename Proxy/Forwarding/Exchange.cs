using System.Net;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Yarp.ReverseProxy.Forwarder;

namespace SwarmOrleans.Proxy;

/// <summary>Forwards one request to a backend of its route, and to another if that is safe after a failure.</summary>
internal sealed class Exchange(Route route, string target, ClientInfo client, TimeProvider time) : HttpTransformer
{
    private static readonly UriCreationOptions RawPath = new() { DangerousDisablePathAndQueryCanonicalization = true };
    private static readonly ForwarderRequestConfig Http1 = ConfigOf(HttpVersion.Version11), Http2 = ConfigOf(HttpVersion.Version20);

    private readonly long _start = time.GetTimestamp();
    private Backend? _backend;
    private string? _cookie;
    private bool _hasResponse;

    public async Task ForwardAsync(HttpContext context, IHttpForwarder forwarder)
    {
        _cookie = route.Spec.Sticky ? context.Request.Cookies[route.CookieName] : null;
        List<Backend>? tried = null;
        for (_backend = Acquire(tried); _backend is { } backend; _backend = Acquire(tried))
        {
            ForwarderError error;
            try
            {
                error = await forwarder.SendAsync(context, backend.UrlFor(route.Spec.TargetPort), backend.Client, IsGrpc(context.Request) ? Http2 : Http1, this);
            }
            finally
            {
                backend.Release();
            }

            if (_hasResponse || !ShouldRetry(context, error, backend, tried ??= []))
            {
                return;
            }

            context.Response.StatusCode = StatusCodes.Status200OK;
        }

        context.Response.StatusCode = tried is null ? StatusCodes.Status503ServiceUnavailable : StatusCodes.Status502BadGateway;
        Count(context.Response.StatusCode);
    }

    public override async ValueTask TransformRequestAsync(HttpContext httpContext, HttpRequestMessage proxyRequest, string destinationPrefix, CancellationToken cancellationToken)
    {
        await base.TransformRequestAsync(httpContext, proxyRequest, destinationPrefix, cancellationToken);
        proxyRequest.RequestUri = new Uri(destinationPrefix + (route.Spec.StripPrefix ? RequestTarget.WithoutPrefix(target, route.Spec.Path) : target), RawPath);
        ForwardingHeaders.Set(proxyRequest.Headers, httpContext.Request, client, route.Spec);
    }

    public override async ValueTask<bool> TransformResponseAsync(HttpContext httpContext, HttpResponseMessage? proxyResponse, CancellationToken cancellationToken)
    {
        if (proxyResponse is null)
        {
            return false;
        }

        _hasResponse = true;
        Count((int)proxyResponse.StatusCode);
        await base.TransformResponseAsync(httpContext, proxyResponse, cancellationToken);
        var response = httpContext.Response;
        if (route.Spec.Sticky && _cookie != _backend!.Token)
        {
            response.Headers.Append("Set-Cookie", $"{route.CookieName}={_backend.Token}; Path=/; HttpOnly; SameSite=Lax{(client.IsHttps ? "; Secure" : "")}");
        }

        // YARP sends headers with the first bytes of the body, and a stream's client may wait for them long before that.
        if (response.ContentType?.StartsWith("text/event-stream", StringComparison.OrdinalIgnoreCase) == true || (IsGrpc(httpContext.Request) && response.Headers.GrpcStatus.Count == 0))
        {
            await response.Body.FlushAsync(cancellationToken);
        }

        return true;
    }

    private static ForwarderRequestConfig ConfigOf(Version version) =>
        new() { Version = version, VersionPolicy = HttpVersionPolicy.RequestVersionExact, ActivityTimeout = ProxyLimits.SilenceTimeout };

    // Not gRPC-Web, which works over HTTP/1.1.
    private static bool IsGrpc(HttpRequest request) => request.ContentType is { } type && type.StartsWith("application/grpc", StringComparison.OrdinalIgnoreCase)
        && !type.StartsWith("application/grpc-", StringComparison.OrdinalIgnoreCase);

    private static bool IsSafe(HttpRequest request) =>
        (HttpMethods.IsGet(request.Method) || HttpMethods.IsHead(request.Method)) && !request.HttpContext.Features.GetRequiredFeature<IHttpRequestBodyDetectionFeature>().CanHaveBody;

    private Backend? Acquire(List<Backend>? tried)
    {
        while (true)
        {
            var backend = (tried is null ? route.Balancer.Find(_cookie) : null) ?? route.Balancer.Pick(tried);
            if (backend is null || backend.TryAcquire())
            {
                return backend;
            }
        }
    }

    private bool ShouldRetry(HttpContext context, ForwarderError error, Backend backend, List<Backend> tried)
    {
        var isUnsent = context.GetForwarderErrorFeature()?.Exception is HttpRequestException { HttpRequestError: HttpRequestError.ConnectionError };
        if (isUnsent)
        {
            backend.MarkFailing();
        }

        // A request that may have crashed its task gets only one more.
        tried.Add(backend);
        var retries = error == ForwarderError.Request && (isUnsent ? tried.Count < ProxyLimits.Attempts : tried.Count == 1 && IsSafe(context.Request));

        // A retry must not hide a canary's failure.
        if (!retries || backend.Spec.CanaryId != 0)
        {
            Count(context.RequestAborted.IsCancellationRequested ? StatusCodes.Status499ClientClosedRequest : context.Response.StatusCode);
        }

        return retries;
    }

    private void Count(int status) => route.Count(_backend?.Spec.CanaryId ?? 0, status >= StatusCodes.Status500InternalServerError, time.GetElapsedTime(_start));
}
