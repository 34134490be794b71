using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.AspNetCore.Server.Kestrel.Core.Features;
using SwarmOrleans.Control.Calls;
using SwarmOrleans.EngineApi.Access;
using SwarmOrleans.EngineApi.Http;

namespace SwarmOrleans.EngineApi.Engines;

/// <summary>Streaming reverse proxy to the local engine.</summary>
internal sealed class EngineProxy(LocalEngine engine)
{
    private static readonly HashSet<string> HopByHopHeaders = new(StringComparer.OrdinalIgnoreCase) { "Transfer-Encoding", "Connection", "Keep-Alive", "Upgrade", "Host" };

    public LocalEngine Engine => engine;

    /// <summary>Proxies a request. <paramref name="translate"/> rewrites the body of a successful response, which is then buffered.</summary>
    /// <exception cref="ApiException">The engine does not answer, is too old for the request, or the client came over the network.</exception>
    public async Task ForwardAsync(HttpContext context, Func<string, string>? translate = null)
    {
        context.Require(Operation.UseEngine);

        // Images and files of any size pass, at any speed.
        if (context.Features.Get<IHttpMaxRequestBodySizeFeature>() is { IsReadOnly: false } size)
        {
            size.MaxRequestBodySize = null;
        }

        context.Features.Get<IHttpMinRequestBodyDataRateFeature>()!.MinDataRate = null;
        var version = await engine.VersionAsync(context.NamedVersion(), context.RequestAborted);
        if (version < context.NamedVersion())
        {
            await UnsupportedFields.RefuseAsync(context, version);
        }

        var isOlderForm = version <= ApiVersion.Legacy && context.NamedVersion() > ApiVersion.Legacy;
        if (isOlderForm && context.Request.Path == "/system/df")
        {
            translate = json => DiskUsageSummaries.AddTo(json, context.Request.Query.IsTrue("verbose"));
        }

        using var request = Copy(context, $"/v{version}{context.Request.Path}{context.Request.QueryString}");
        using var response = await engine.SendAsync(request, context.RequestAborted);
        if (translate is not null && response.IsSuccessStatusCode)
        {
            using var original = response.Content;
            response.Content = new StringContent(translate(await original.ReadAsStringAsync(context.RequestAborted)), original.Headers.ContentType);
        }

        await AnswerAsync(context, response);
    }

    private static HttpRequestMessage Copy(HttpContext context, string target)
    {
        var request = new HttpRequestMessage(new HttpMethod(context.Request.Method), target);
        if (context.Request.ContentLength > 0 || context.Request.Headers.TransferEncoding.Count > 0)
        {
            request.Content = new StreamContent(context.Request.Body);
        }

        foreach (var (name, value) in context.Request.Headers.Where(h => !HopByHopHeaders.Contains(h.Key)))
        {
            if (!request.Headers.TryAddWithoutValidation(name, (IEnumerable<string?>)value))
            {
                request.Content?.Headers.TryAddWithoutValidation(name, (IEnumerable<string?>)value);
            }
        }

        return request;
    }

    // Our own headers, such as the API version, take precedence.
    private static void CopyHeaders(HttpContext context, HttpResponseMessage response)
    {
        context.Response.StatusCode = (int)response.StatusCode;
        foreach (var (name, value) in response.Headers.Concat(response.Content.Headers))
        {
            if (!HopByHopHeaders.Contains(name) && (name == "Date" || !context.Response.Headers.ContainsKey(name)))
            {
                context.Response.Headers[name] = value.ToArray();
            }
        }
    }

    private static async Task AnswerAsync(HttpContext context, HttpResponseMessage response)
    {
        CopyHeaders(context, response);
        context.BeginStream();
        await context.Response.StartAsync(context.RequestAborted);
        await context.Response.BodyWriter.FlushAsync(context.RequestAborted);
        await using var body = await response.Content.ReadAsStreamAsync(context.RequestAborted);
        await CopyAsync(body, context.Response.Body, context.RequestAborted);
    }

    // Flushes each chunk, because the response may be a live stream.
    private static async Task CopyAsync(Stream from, Stream to, CancellationToken cancellationToken)
    {
        var buffer = new byte[32 << 10];
        while (await from.ReadAsync(buffer, cancellationToken) is > 0 and var length)
        {
            await to.WriteAsync(buffer.AsMemory(0, length), cancellationToken);
            await to.FlushAsync(cancellationToken);
        }
    }
}
