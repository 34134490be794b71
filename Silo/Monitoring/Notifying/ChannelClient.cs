using System.Net;
using System.Net.Http.Headers;
using System.Text;
using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Monitoring;

namespace SwarmOrleans.Silo.Notifying;

/// <summary>Why a request has failed.</summary>
/// <param name="Reason">Without any part of the URL.</param>
internal sealed record DeliveryError(string Reason)
{
    /// <summary>The receiver may object to this message's content, and accept others.</summary>
    public bool IsRefusal { get; init; }

    /// <summary>For how long the receiver wants no request.</summary>
    public TimeSpan RetryAfter { get; init; }
}

/// <summary>Makes the requests to channels.</summary>
internal interface IChannelClient
{
    /// <summary>Null if the receiver has accepted it.</summary>
    Task<DeliveryError?> SendAsync(ChannelCall call, CancellationToken cancellationToken);
}

/// <summary>Sends emails and requests. It follows no redirect, and reads only the start of a response.</summary>
internal sealed class ChannelClient(TimeProvider time) : IChannelClient, IDisposable
{
    private static readonly TimeSpan RequestTimeout = TimeSpan.FromSeconds(10);

    private readonly EmailSender _emails = new(time);
    private readonly HttpClient _http = new(new SocketsHttpHandler
    {
        AllowAutoRedirect = false,
        UseCookies = false,
        ConnectTimeout = RequestTimeout,
        ConnectCallback = ParallelConnect.ConnectCallback,
        MaxResponseDrainSize = 4096,

        // Traces would have the URL.
        ActivityHeadersPropagator = null,
        PooledConnectionLifetime = TimeSpan.Zero,
    });

    public async Task<DeliveryError?> SendAsync(ChannelCall call, CancellationToken cancellationToken)
    {
        if (call.Email is { } email)
        {
            return await _emails.SendAsync(email, cancellationToken);
        }

        using var request = RequestOf(call);
        using var timeout = new CancellationTokenSource(RequestTimeout, time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, cancellationToken);
        try
        {
            using var response = await _http.SendAsync(request, HttpCompletionOption.ResponseHeadersRead, either.Token);
            if (!response.IsSuccessStatusCode)
            {
                return ErrorOf(response);
            }

            if (call.Json is null && await IsUnknownCheckAsync(response, either.Token))
            {
                return new DeliveryError("the monitor does not know this check");
            }

            return null;
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            return new DeliveryError($"the receiver did not answer within {RequestTimeout.TotalSeconds} s");
        }
        catch (HttpRequestException e)
        {
            return new DeliveryError(Describe(e));
        }
    }

    public void Dispose() => _http.Dispose();

    // The hosted Healthchecks service says so with status 200.
    private static async Task<bool> IsUnknownCheckAsync(
        HttpResponseMessage response, CancellationToken cancellationToken)
    {
        const string NotFound = "OK (not found)";
        var start = new byte[NotFound.Length];
        try
        {
            var body = await response.Content.ReadAsStreamAsync(cancellationToken);
            await body.ReadAtLeastAsync(start, start.Length, throwOnEndOfStream: false, cancellationToken);
            return Ascii.Equals(start, NotFound);
        }
        catch (IOException)
        {
            return false;
        }
    }

    private DeliveryError ErrorOf(HttpResponseMessage response)
    {
        var retry = response.Headers.RetryAfter;
        return new DeliveryError($"the receiver answered with status {(int)response.StatusCode}")
        {
            IsRefusal = response.StatusCode is HttpStatusCode.BadRequest or HttpStatusCode.Forbidden
                or HttpStatusCode.RequestEntityTooLarge or HttpStatusCode.UnprocessableContent,
            RetryAfter = retry?.Delta ?? (retry?.Date - time.GetUtcNow()) ?? TimeSpan.Zero,
        };
    }

    // The exception's own message has the host name, which can be the secret part.
    private static string Describe(HttpRequestException error) => error.HttpRequestError switch
    {
        HttpRequestError.NameResolutionError => "DNS does not resolve the receiver's host name",
        HttpRequestError.ConnectionError => "cannot connect to the receiver",
        HttpRequestError.SecureConnectionError => "the TLS handshake has failed: check the receiver's certificate",
        HttpRequestError.ProxyTunnelError => "the HTTP proxy has refused the connection",
        _ => "the receiver closed the connection, or its answer is not HTTP",
    };

    private static HttpRequestMessage RequestOf(ChannelCall call)
    {
        var request = new HttpRequestMessage(call.Json is null ? HttpMethod.Get : HttpMethod.Post, call.Url);
        request.Headers.UserAgent.Add(new ProductInfoHeaderValue("SwarmOrleans", null));

        // Messages are rare, and a connection that is used again can be one that the receiver is closing.
        request.Headers.ConnectionClose = true;
        if (call.Json is not null)
        {
            request.Content = new StringContent(call.Json, Encoding.UTF8, "application/json");
            request.Headers.Add("Idempotency-Key", call.EventId);
        }

        if (call.Url.UserInfo.Length > 0)
        {
            var user = call.Url.UserInfo;
            var pair = user.Contains(':', StringComparison.Ordinal) ? user : $"{user}:";
            var credentials = Convert.ToBase64String(Encoding.UTF8.GetBytes(Uri.UnescapeDataString(pair)));
            request.Headers.Authorization = new AuthenticationHeaderValue("Basic", credentials);
        }

        return request;
    }
}
