using System.Net;
using System.Net.Http.Headers;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.Proxy;

/// <summary>
/// Requests a page from one task as the proxy would for a visitor (REL-18). It passes the route's protection and the
/// project's maintenance, and is neither counted nor logged.
/// </summary>
internal sealed class PageTester(ProxyState state, TimeProvider time)
{
    private const int MaxRedirects = 20;

    // A manager can hear of a new task a moment before this proxy does.
    private static readonly TimeSpan BackendWait = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan BackendPoll = TimeSpan.FromMilliseconds(10);

    // A server logs an error if its client leaves early, but a stream never ends.
    private static readonly TimeSpan BodyWait = TimeSpan.FromSeconds(1);

    /// <summary>Null if the proxy has no route from the URL to the task.</summary>
    public async Task<PageAnswer?> TestAsync(PageTestRequest request)
    {
        var url = new Uri(request.Url);
        if (await AcquireAsync(url, request.TaskId) is not { } backend)
        {
            return null;
        }

        using var timeout = new CancellationTokenSource(request.Timeout.ToTimeSpan(), time);
        try
        {
            return await FollowAsync(backend, url, timeout.Token);
        }
        catch (Exception e) when (e is HttpRequestException or IOException or OperationCanceledException)
        {
            return new PageAnswer();
        }
        finally
        {
            backend.Release();
        }
    }

    private static bool LeadsTo(Route? route, Backend backend) =>
        route is { Spec.IsForwarded: true } && route.ServiceId == backend.Spec.ServiceId && backend.Serves(route.Spec);

    // Null unless the response redirects within the host.
    private static Uri? NextUrlOf(HttpResponseMessage response, Uri url)
    {
        var isRedirect = (int)response.StatusCode is 301 or 302 or 303 or 307 or 308;
        if (!isRedirect || response.Headers.Location is not { } location || !Uri.TryCreate(url, location, out var next))
        {
            return null;
        }

        return next.Host == url.Host && next.Scheme is "http" or "https" ? next : null;
    }

    private static void KeepCookies(CookieContainer cookies, Uri url, HttpResponseHeaders headers)
    {
        foreach (var line in headers.TryGetValues("Set-Cookie", out var lines) ? lines : [])
        {
            try
            {
                cookies.SetCookies(url, line);
            }
            catch (CookieException)
            {
                // A browser ignores a cookie that is invalid, or for another domain.
            }
        }
    }

    private static HttpRequestMessage RequestFor(Backend backend, ServiceRoute route, Uri url, string cookie)
    {
        var prefix = backend.StrippedPrefixOf(route);
        var target = RequestTarget.WithoutPrefix(url.PathAndQuery, prefix);
        var request = new HttpRequestMessage(HttpMethod.Get, $"http://{backend.EndPointFor(route)}{target}");
        var headers = request.Headers;
        headers.Host = url.Authority;
        headers.Add("User-Agent", ProxyProtocol.TestUserAgent);
        headers.Add("Accept", "text/html, */*; q=0.8");
        if (cookie.Length > 0)
        {
            headers.TryAddWithoutValidation("Cookie", cookie);
        }

        // The proxy redirects plain HTTP to HTTPS, unless the route allows it.
        var isHttps = url.Scheme == "https" || !route.PlainHttp;
        var client = new ClientInfo(IPAddress.Loopback, $"{IPAddress.Loopback}", isHttps);
        ForwardingHeaders.Add(client, url.Authority, prefix, headers, static (to, name, value) => to.Add(name, value));
        return request;
    }

    private static async Task<HttpResponseMessage> SendAsync(
        Backend backend, ServiceRoute route, Uri url, string cookie, CancellationToken cancellationToken)
    {
        try
        {
            using var request = RequestFor(backend, route, url, cookie);
            request.Headers.ConnectionClose = true;
            return await backend.Client.SendAsync(request, cancellationToken);
        }
        catch (HttpRequestException e) when (e.HttpRequestError != HttpRequestError.ConnectionError)
        {
            // A gRPC server speaks only HTTP/2.
            using var request = RequestFor(backend, route, url, cookie);
            request.Version = HttpVersion.Version20;
            request.VersionPolicy = HttpVersionPolicy.RequestVersionExact;
            return await backend.Client.SendAsync(request, cancellationToken);
        }
    }

    private Route? RouteOf(Uri url) => RouteTable.Match(state.Routes.Of(url.Host), url.PathAndQuery);

    // A trusted load balancer in front of the proxy may end TLS.
    private bool LacksHttps(ServiceRoute route, Uri url) =>
        url.Scheme == "https"
        && route.PlainHttp
        && state.Certificates.Find(url.Host) is null
        && state.Settings is { TrustedProxies.Count: 0 };

    private async Task<Backend?> AcquireAsync(Uri url, string taskId)
    {
        var token = Backend.TokenOf(taskId);
        var start = time.GetTimestamp();
        while (time.GetElapsedTime(start) < BackendWait)
        {
            if (RouteOf(url)?.Balancer.Groups.ByToken.GetValueOrDefault(token) is { } backend && backend.TryAcquire())
            {
                return backend;
            }

            await Task.Delay(BackendPoll, time);
        }

        return null;
    }

    private async Task<PageAnswer> FollowAsync(Backend backend, Uri url, CancellationToken cancellationToken)
    {
        var cookies = new CookieContainer();
        var sent = new HashSet<(Uri Url, string Cookie)>();

        // A route that the release turns from a redirect into a forwarded one redirects while an old task serves.
        var answer = new PageAnswer { Status = (uint)HttpStatusCode.PermanentRedirect };
        while (RouteOf(url) is { } route && LeadsTo(route, backend))
        {
            var cookie = cookies.GetCookieHeader(url);
            answer.IsLoop = !sent.Add((url, cookie)) || sent.Count > MaxRedirects;
            answer.LacksHttps = LacksHttps(route.Spec, url);
            if (answer.IsLoop || answer.LacksHttps)
            {
                break;
            }

            using var response = await SendAsync(backend, route.Spec, url, cookie, cancellationToken);
            await DiscardBodyAsync(response);
            answer.Status = (uint)response.StatusCode;
            answer.HasRetryAfter = response.Headers.NonValidated.Contains("Retry-After");
            KeepCookies(cookies, url, response.Headers);
            if (NextUrlOf(response, url) is not { } next)
            {
                break;
            }

            url = next;
        }

        return answer;
    }

    private async Task DiscardBodyAsync(HttpResponseMessage response)
    {
        using var limit = new CancellationTokenSource(BodyWait, time);
        try
        {
            await response.Content.CopyToAsync(Stream.Null, limit.Token);
        }
        catch (OperationCanceledException)
        {
            // The head is the answer.
        }
    }
}
