using Grpc.Core;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging;

namespace SwarmOrleans.EngineApi.Http;

/// <summary>Middleware for Docker's response headers, the version prefix and error responses.</summary>
internal static partial class ApiPipeline
{
    private static readonly object VersionKey = new();
    private static readonly string Newest = ApiVersion.Newest.ToString();

    /// <summary>The version that the request asks for.</summary>
    public static ApiVersion Version(this HttpContext context) =>
        context.Items.TryGetValue(VersionKey, out var version) ? (ApiVersion)version! : ApiVersion.Newest;

    /// <summary>As <see cref="Version"/>, but a path without one keeps what newer versions drop.</summary>
    public static ApiVersion NamedVersion(this HttpContext context) =>
        context.Items.ContainsKey(VersionKey) ? context.Version() : ApiVersion.Legacy;

    public static async Task RunAsync(HttpContext context, RequestDelegate next, string product, ILogger logger)
    {
        var headers = context.Response.Headers;
        headers["Api-Version"] = Newest;
        headers["Docker-Experimental"] = "false";
        headers["Ostype"] = "linux";
        headers.Server = product;
        try
        {
            TakeVersion(context);
            await next(context);
        }
        catch (OperationCanceledException) when (context.RequestAborted.IsCancellationRequested)
        {
            // The client has gone.
        }
        catch (Exception e) when (!context.Response.HasStarted)
        {
            context.Response.Headers.ContentLength = null;
            var (status, message) = Refusal(e) ?? Unexpected(logger, e, context.Request);
            await context.WriteErrorAsync(status, message);
        }
    }

    private static (int Status, string Message) Unexpected(ILogger logger, Exception error, HttpRequest request)
    {
        LogUnexpected(logger, error, request.Method, request.Path);
        return (StatusCodes.Status500InternalServerError, "internal error; see the swarmd log");
    }

    [LoggerMessage(7101, LogLevel.Error, "Docker API request {Method} {Path} failed")]
    private static partial void LogUnexpected(ILogger logger, Exception exception, string method, string path);

    private static (int Status, string Message)? Refusal(Exception error) => error switch
    {
        ApiException refused => (refused.Status, refused.Message),
        RpcException refused => RpcErrors.ToHttp(refused),
        BadHttpRequestException bad => (bad.StatusCode, bad.Message),
        _ => null,
    };

    private static void TakeVersion(HttpContext context)
    {
        var path = context.Request.Path.Value!;
        var end = path.IndexOf('/', 1);
        if (end < 0 || path.Length < 3 || path[1] != 'v' || !ApiVersion.TryParse(path.AsSpan(2, end - 2), out var version))
        {
            return;
        }

        if (version > ApiVersion.Newest)
        {
            throw ApiException.BadRequest($"client version {version} is too new. Maximum supported API version is {ApiVersion.Newest}");
        }

        context.Items[VersionKey] = version;
        if (version < ApiVersion.Oldest)
        {
            throw ApiException.BadRequest(
                $"client version {version} is too old. Minimum supported API version is {ApiVersion.Oldest}, please upgrade your client to a newer version");
        }

        context.Request.Path = path[end..];
    }
}
