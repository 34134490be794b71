using System.Net;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using SwarmOrleans.Contracts;
using Yarp.ReverseProxy.Forwarder;

namespace SwarmOrleans.Proxy;

/// <summary>Forwards a gRPC call to one task, as HTTP/2 without TLS.</summary>
internal sealed class GrpcAttempt(Exchange exchange) : HttpTransformer
{
    // The values of grpc-status that stand for a 5xx status.
    private const string Unknown = "2";
    private const string Internal = "13";
    private const string Unavailable = "14";

    private static readonly UriCreationOptions RawPath = new() { DangerousDisablePathAndQueryCanonicalization = true };

    private static readonly ForwarderRequestConfig Config = new()
    {
        Version = HttpVersion.Version20,
        VersionPolicy = HttpVersionPolicy.RequestVersionExact,
        ActivityTimeout = ProxyLimits.SilenceTimeout,
    };

    private readonly string? _contentType = exchange.Context.Request.ContentType;

    /// <summary>False for gRPC-Web, which works over HTTP/1.1.</summary>
    public static bool IsGrpc(HttpRequest request) => request.ContentType is { } type
        && type.StartsWith("application/grpc", StringComparison.OrdinalIgnoreCase)
        && !type.StartsWith("application/grpc-", StringComparison.OrdinalIgnoreCase);

    /// <summary>Null if the client has the whole response.</summary>
    public async Task<Failure?> RunAsync(IHttpForwarder forwarder, Backend backend)
    {
        var context = exchange.Context;

        // YARP lets a stream be quiet, and end before its request, only if its content type has no suffix.
        context.Request.ContentType = "application/grpc";
        var url = $"http://{backend.EndPointFor(exchange.Route!.Spec)}";
        var error = await forwarder.SendAsync(context, url, backend.Client, Config, this);

        // A task can end a call while the client's stream is open.
        var hasStatus = context.Response.Headers.GrpcStatus.Count > 0
            || context.Features.Get<IHttpResponseTrailersFeature>()?.Trailers.GrpcStatus.Count > 0;
        if (error == ForwarderError.None || hasStatus)
        {
            return null;
        }

        if (context.RequestAborted.IsCancellationRequested && !exchange.IsAnswered)
        {
            return Failure.ClientLeft;
        }

        var exception = context.GetForwarderErrorFeature()?.Exception;
        var reason = exception?.GetBaseException().Message ?? error.ToString();
        return (error, exception) switch
        {
            (ForwarderError.Request, HttpRequestException { HttpRequestError: HttpRequestError.ConnectionError }) =>
                Failure.NotSent(reason),
            (ForwarderError.RequestTimedOut, _) => Failure.Silence,
            (ForwarderError.ResponseBodyCanceled or ForwarderError.ResponseBodyClient, _) => Failure.ClientLeft,
            (ForwarderError.RequestBodyCanceled or ForwarderError.RequestBodyClient, _) => Failure.ClientLeft,
            _ => Failure.BadGateway($"the gRPC call failed: {reason}"),
        };
    }

    public override async ValueTask TransformRequestAsync(
        HttpContext httpContext,
        HttpRequestMessage proxyRequest,
        string destinationPrefix,
        CancellationToken cancellationToken)
    {
        httpContext.Request.ContentType = _contentType;
        await base.TransformRequestAsync(httpContext, proxyRequest, destinationPrefix, cancellationToken);
        proxyRequest.RequestUri = new Uri(destinationPrefix + exchange.ForwardedTarget, RawPath);
        var headers = proxyRequest.Headers;
        foreach (var (name, _) in httpContext.Request.Headers)
        {
            if (ForwardingHeaders.IsReserved(exchange, name) && headers.NonValidated.Contains(name))
            {
                headers.Remove(name);
            }
        }

        ForwardingHeaders.Add(exchange, headers, static (to, name, value) => to.TryAddWithoutValidation(name, value));
    }

    public override async ValueTask<bool> TransformResponseAsync(
        HttpContext httpContext, HttpResponseMessage? proxyResponse, CancellationToken cancellationToken)
    {
        if (proxyResponse is null)
        {
            return false;
        }

        await base.TransformResponseAsync(httpContext, proxyResponse, cancellationToken);
        exchange.AcceptResponse((int)proxyResponse.StatusCode);
        exchange.Tracked?.Status = httpContext.Response.Headers.GrpcStatus.ToString() switch
        {
            Unknown or Internal => StatusCodes.Status500InternalServerError,
            Unavailable => StatusCodes.Status503ServiceUnavailable,
            _ => (int)proxyResponse.StatusCode,
        };
        exchange.NoteAnswer();

        // YARP sends headers with the first bytes of the body, and a stream's client may wait for them before that.
        if (httpContext.Response.Headers.GrpcStatus.Count == 0)
        {
            await httpContext.Response.Body.FlushAsync(cancellationToken);
        }

        return true;
    }
}
