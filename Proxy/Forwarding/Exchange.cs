using System.Globalization;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.Extensions.Primitives;
using Outcome = SwarmOrleans.Contracts.RequestGroup.Types.Outcome;

namespace SwarmOrleans.Proxy;

/// <summary>One request, and what the proxy has learned and decided about it.</summary>
internal sealed class Exchange(HttpContext context, ulong id, ProxyState state, TimeProvider time)
{
    public const string IdHeader = "X-Request-Id";

    private readonly long _start = time.GetTimestamp();
    private volatile bool _isBodyRead;
    private bool _isCompleted;

    public HttpContext Context => context;

    public ulong Id => id;

    public string IdText => id.ToString("x16", CultureInfo.InvariantCulture);

    public TimeSpan Elapsed => time.GetElapsedTime(_start);

    /// <summary>The requested host, without its port.</summary>
    public string Host { get; } = new HostString(context.Request.Headers.Host).Host.TrimEnd('.');

    /// <summary>The path and query as the client sent them, with one character for each byte.</summary>
    public string Target { get; set; } = "";

    public ClientInfo Client { get; set; }

    public Route? Route { get; set; }

    /// <summary>The task of the current attempt.</summary>
    public Backend? Backend { get; set; }

    /// <summary>The client's sticky cookie.</summary>
    public string? Cookie { get; set; }

    /// <summary>The headers that authentication adds to the request.</summary>
    public List<(string Name, string Value)>? Identity { get; set; }

    /// <summary>The cookies that the authentication service has set when it admitted the request.</summary>
    public StringValues SessionCookies { get; set; }

    /// <summary>Why the request was refused, or not forwarded whole.</summary>
    public string? Cause { get; set; }

    /// <summary>It can outlast the response.</summary>
    public Upload? Upload { get; set; }

    /// <summary>The task's response has been accepted and counted.</summary>
    public bool IsAnswered { get; private set; }

    public bool IsHttp2 { get; } = HttpProtocol.IsHttp2(context.Request.Protocol);

    public bool HasBody { get; } = context.Features.GetRequiredFeature<IHttpRequestBodyDetectionFeature>().CanHaveBody;

    /// <summary>Sending it a second time has no effect. Methods are case-sensitive.</summary>
    public bool IsRepeatable => !HasBody && context.Request.Method is ("GET" or "HEAD");

    /// <summary>The target that the task gets, or that a redirect keeps.</summary>
    public string ForwardedTarget => RequestTarget.WithoutPrefix(Target, StrippedPrefix);

    /// <summary>It follows the version of the task, once there is one. Empty for none.</summary>
    public string StrippedPrefix =>
        Backend?.StrippedPrefixOf(Route!.Spec) ?? (Route!.Spec.StripPrefix ? Route.Spec.Path : "");

    /// <summary>The current attempt, as its service's recent requests have it.</summary>
    public TrackedRequest? Tracked { get; set; }

    /// <summary>A 404 of the current attempt is not passed on, since another version may have the file.</summary>
    public bool SkipsNotFound { get; set; }

    /// <summary>The current attempt only fetches such a file, so a sticky client stays where it is.</summary>
    public bool IsAtOtherVersion { get; set; }

    /// <summary>Ends a WebSocket or stream when the grace period of its replaced task has passed.</summary>
    public CancellationTokenRegistration Expiry { get; private set; }

    /// <summary>The client has more of its request to send.</summary>
    public bool HasUnreadBody => HasBody && !_isBodyRead;

    /// <summary>The task has sent more than a head that announces a body.</summary>
    public void NoteAnswer() => Tracked?.Answer();

    public void MarkBodyRead()
    {
        _isBodyRead = true;
        Tracked?.EndUpload();
    }

    /// <summary>Counts the task's response, and adds the proxy's headers to it.</summary>
    public void AcceptResponse(int status)
    {
        IsAnswered = true;
        var outcome = ResponseOutcomes.Of(this, status);
        Tracked?.Status = status;
        Tracked?.ResponseOutcome = outcome;
        var mayStayQuiet = status == StatusCodes.Status101SwitchingProtocols
            || context.Response.ContentType?.StartsWith("text/event-stream", StringComparison.Ordinal) == true;
        if (mayStayQuiet)
        {
            NoteAnswer();
        }

        if (mayStayQuiet || GrpcAttempt.IsGrpc(context.Request))
        {
            Expiry = Backend!.Expired.UnsafeRegister(static state => ((HttpContext)state!).Abort(), context);
        }

        Count(status, outcome);
        if (Route!.Spec.Sticky && Cookie != Backend!.Token && !IsAtOtherVersion)
        {
            var secure = Client.IsHttps ? "; Secure" : "";
            var cookie = $"{Route.CookieName}={Backend.Token}; Path=/; HttpOnly; SameSite=Lax{secure}";
            context.Response.Headers.Append("Set-Cookie", cookie);
        }

        FinishHeaders();
    }

    /// <summary>Adds what every response of the route has, whoever has written it.</summary>
    public void FinishHeaders()
    {
        var headers = context.Response.Headers;
        foreach (var (name, value) in Route?.Service.ResponseHeaders ?? [])
        {
            // RFC 6797 forbids HSTS without TLS.
            if (value.Length == 0)
            {
                headers.Remove(name);
            }
            else if (Client.IsHttps || !name.Equals("Strict-Transport-Security", StringComparison.OrdinalIgnoreCase))
            {
                headers[name] = value;
            }
        }

        if (SessionCookies.Count > 0)
        {
            // The task's come last, so that it can end the session.
            headers.SetCookie = StringValues.Concat(SessionCookies, headers.SetCookie);
        }

        DecideKeepAlive();
    }

    /// <summary>
    /// An HTTP/1 connection ends with this response if the process is being replaced, or if the rest of the body may
    /// never come. <see cref="RequestLineReader"/> relies on the latter.
    /// </summary>
    private void DecideKeepAlive()
    {
        if (!IsHttp2 && (HasUnreadBody || state.IsClosing))
        {
            context.Response.Headers.Connection = "close";
        }
    }

    /// <summary>Sends the rest of the response, whether or not the request's body has ended.</summary>
    public async ValueTask CompleteResponseAsync()
    {
        if (_isCompleted || context.RequestAborted.IsCancellationRequested)
        {
            return;
        }

        // Otherwise Kestrel keeps the last piece of a body whose length is known.
        _isCompleted = true;
        if (!IsHttp2 && context.Response.HasStarted && context.Response.ContentLength is not null)
        {
            await context.Response.BodyWriter.FlushAsync();
        }

        await context.Response.CompleteAsync();
    }

    public void Count(int status, Outcome? outcome = null)
    {
        var canaryId = Backend?.Spec.CanaryId ?? 0;
        var isError = outcome switch
        {
            Outcome.Failed => true,

            // Maintenance fails no canary.
            Outcome.Deferred => canaryId == 0,
            _ => status >= StatusCodes.Status500InternalServerError,
        };
        Route!.Count(canaryId, isError, Elapsed);
    }
}
