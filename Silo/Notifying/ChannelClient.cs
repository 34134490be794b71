using System.Net.Http.Headers;
using System.Text;
using SwarmOrleans.Control.Notifying;

namespace SwarmOrleans.Silo.Notifying;

/// <summary>Makes the requests to channels.</summary>
internal interface IChannelClient
{
    /// <summary>Null if the receiver has accepted it, else the reason, without any part of the URL.</summary>
    Task<string?> SendAsync(ChannelCall call, CancellationToken cancellationToken);
}

/// <summary>Sends over HTTP. It follows no redirect, and reads no response body.</summary>
internal sealed class ChannelClient(TimeProvider time) : IChannelClient, IDisposable
{
    private static readonly TimeSpan RequestTimeout = TimeSpan.FromSeconds(10);

    private readonly HttpClient _http = new(new SocketsHttpHandler
    {
        AllowAutoRedirect = false,
        UseCookies = false,
        ConnectTimeout = RequestTimeout,
        MaxResponseDrainSize = 4096,

        // Traces would have the URL.
        ActivityHeadersPropagator = null,
        PooledConnectionLifetime = TimeSpan.FromMinutes(1),
    });

    public async Task<string?> SendAsync(ChannelCall call, CancellationToken cancellationToken)
    {
        using var request = RequestOf(call);
        using var timeout = new CancellationTokenSource(RequestTimeout, time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, cancellationToken);
        try
        {
            using var response = await _http.SendAsync(request, HttpCompletionOption.ResponseHeadersRead, either.Token);
            return response.IsSuccessStatusCode ? null : $"the receiver answered with status {(int)response.StatusCode}";
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            return $"the receiver did not answer within {RequestTimeout.TotalSeconds} s";
        }
        catch (HttpRequestException e)
        {
            return Describe(e);
        }
    }

    public void Dispose() => _http.Dispose();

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
        if (call.Json is not null)
        {
            request.Content = new StringContent(call.Json, Encoding.UTF8, "application/json");
            request.Headers.Add("Idempotency-Key", call.EventId);
        }

        if (call.Url.UserInfo.Length > 0)
        {
            var pair = call.Url.UserInfo.Contains(':', StringComparison.Ordinal) ? call.Url.UserInfo : $"{call.Url.UserInfo}:";
            var credentials = Convert.ToBase64String(Encoding.UTF8.GetBytes(Uri.UnescapeDataString(pair)));
            request.Headers.Authorization = new AuthenticationHeaderValue("Basic", credentials);
        }

        return request;
    }
}
