using System.Buffers.Text;
using System.Net;
using System.Security.Cryptography.X509Certificates;
using System.Text.Json.Nodes;
using SwarmOrleans.Contracts;
using SwarmOrleans.Utilities.Retries;

namespace SwarmOrleans.Security;

/// <summary>An ACME client (RFC 8555) for one name per order, validated by http-01. Calls come one at a time; every failure is an <see cref="AcmeException"/>.</summary>
/// <param name="handler">Is disposed with the client.</param>
/// <param name="spec">The CA.</param>
/// <param name="key">Identifies the account, which is created at its first use.</param>
/// <param name="time">Clock.</param>
public sealed class AcmeClient(HttpMessageHandler handler, AcmeSpec spec, AcmeKey key, TimeProvider time) : IDisposable
{
    // With pauses of 1, 2, 4, 8 and 16 seconds.
    private const int NotFoundRetries = 5;

    private static readonly Backoff Retries = new(TimeSpan.FromSeconds(1), TimeSpan.FromSeconds(16));
    private static readonly Backoff Polls =
        Backoff.Linear(TimeSpan.FromMilliseconds(250), TimeSpan.FromMilliseconds(250), TimeSpan.FromMinutes(1));

    private static readonly TimeSpan OrderTimeout = TimeSpan.FromMinutes(2);

    private readonly AcmeTransport _transport = new(handler, spec.Directory, key, time);
    private readonly AcmeKey _key = key;
    private readonly string _email = spec.Email;
    private readonly HashSet<string> _started = [];
    private string? _accountUrl;

    /// <summary>Is sent when the account is created.</summary>
    public ExternalAccount? Binding { get; init; }

    /// <summary>A handler that trusts the spec's roots, or else the system's.</summary>
    public static HttpMessageHandler HandlerFor(AcmeSpec spec)
    {
        var handler = new SocketsHttpHandler
        {
            AllowAutoRedirect = false,
            ConnectCallback = ParallelConnect.ConnectCallback,
        };
        if (spec.CaCertificates.Length > 0)
        {
            handler.SslOptions.CertificateChainPolicy = new X509ChainPolicy { TrustMode = X509ChainTrustMode.CustomRootTrust, RevocationMode = X509RevocationMode.NoCheck };
            handler.SslOptions.CertificateChainPolicy.CustomTrustStore.AddRange(ServerCertificate.ReadAll(spec.CaCertificates));
        }

        return handler;
    }

    /// <summary>Creates an order and returns its URL. <paramref name="replaces"/> is the ARI identifier of the certificate that it renews.</summary>
    public async Task<string> OrderAsync(string host, string? replaces, CancellationToken cancellationToken)
    {
        var directory = await _transport.DirectoryAsync(cancellationToken);
        var payload = new JsonObject { ["identifiers"] = new JsonArray(new JsonObject { ["type"] = "dns", ["value"] = host }) };
        if (replaces is not null && directory.RenewalInfo is not null)
        {
            payload["replaces"] = replaces;
        }

        try
        {
            return (await PostAsync(directory.NewOrder, payload, cancellationToken)).RequireLocation();
        }
        catch (AcmeException e) when (MayBeAboutReplaces(e) && payload.ContainsKey("replaces"))
        {
            // The certificate was replaced already, or is another CA's.
            return await OrderAsync(host, null, cancellationToken);
        }
    }

    /// <summary>Takes an order from whatever state it is in to its PEM chain.</summary>
    public async Task<string> CompleteAsync(string orderUrl, string host, string hostKey, CancellationToken cancellationToken)
    {
        AcmeProblem? pendingError = null;
        for (var (start, polls) = (time.GetTimestamp(), 1); time.GetElapsedTime(start) < OrderTimeout; polls++)
        {
            var response = await PostAsync(orderUrl, null, cancellationToken);
            switch (response.Read<AcmeOrder>())
            {
                case { Status: "valid", Certificate: { } certificate }:
                    return (await PostAsync(certificate, null, cancellationToken)).Body;
                case { Status: "ready" } order:
                    pendingError = null;
                    response = await PostAsync(order.Finalize, new JsonObject { ["csr"] = SigningRequest(host, hostKey) }, cancellationToken);
                    break;
                case { Status: "pending", Authorizations: [var authorization] }:
                    pendingError = await StartChallengeAsync(authorization, cancellationToken);
                    break;
                case { Status: not "processing" } order:
                    var challenge = order.Authorizations is [var url] ? await ChallengeAsync(url, cancellationToken) : null;
                    throw (challenge?.Error ?? order.Error ?? new AcmeProblem("order", order.Status)).ToException();
            }

            await Task.Delay(Polls.Clamp(response.RetryAfter ?? Polls.At(polls - 1)), time, cancellationToken);
        }

        var cause = pendingError is null ? "" : $": {pendingError.ToException().Message}";
        throw new AcmeException($"the order is not complete after {OrderTimeout.TotalMinutes} minutes{cause}");
    }

    /// <summary>The suggested window and when to ask again; null if the CA has no ARI.</summary>
    public async Task<(RenewalWindow Window, TimeSpan? RetryAfter)?> RenewalInfoAsync(string renewalId, CancellationToken cancellationToken)
    {
        if ((await _transport.DirectoryAsync(cancellationToken)).RenewalInfo is not { } url)
        {
            return null;
        }

        var response = await _transport.GetAsync($"{url.TrimEnd('/')}/{renewalId}", cancellationToken);
        var window = response.Read<AcmeRenewalInfo>().SuggestedWindow;
        return window.Start < window.End ? (window, response.RetryAfter) : throw new AcmeException("the renewal window ends before it starts");
    }

    /// <inheritdoc />
    public void Dispose() => _transport.Dispose();

    private static bool MayBeAboutReplaces(AcmeException error) =>
        error is { IsRefusal: true, IsAboutAccount: false, RetryAfter: null, Type: not "rateLimited" };

    private static string SigningRequest(string host, string hostKey)
    {
        using var key = ServerCertificate.OpenKey(hostKey);
        return Base64Url.EncodeToString(ServerCertificate.RequestFor(host, key).CreateSigningRequest());
    }

    private async Task<AcmeChallenge?> ChallengeAsync(string authorizationUrl, CancellationToken cancellationToken) =>
        Array.Find((await PostAsync(authorizationUrl, null, cancellationToken)).Read<AcmeAuthorization>().Challenges, c => c?.Type == "http-01");

    // Returns the error of the last validation: a CA that will try again leaves the order pending (RFC 8555, 8.2).
    private async Task<AcmeProblem?> StartChallengeAsync(string authorizationUrl, CancellationToken cancellationToken)
    {
        var challenge = await ChallengeAsync(authorizationUrl, cancellationToken) ?? throw new AcmeException("the CA offers no http-01 challenge") { IsRefusal = true };

        // Some CAs report a challenge as pending while they validate it.
        if (challenge.Status != "pending" || !_started.Add(challenge.Url))
        {
            return challenge.Error;
        }

        try
        {
            await PostAsync(challenge.Url, [], cancellationToken);
        }
        catch (AcmeException e) when (e.Type is "malformed" or "conflict")
        {
            // A previous leader has started it. The order's status has the result.
        }

        return challenge.Error;
    }

    private async Task<AcmeResponse> PostAsync(string url, JsonObject? payload, CancellationToken cancellationToken)
    {
        _accountUrl ??= await new AcmeAccount(_transport, _key, _email, Binding).OpenAsync(cancellationToken);
        for (var retries = 0; ; retries++)
        {
            try
            {
                return await _transport.PostAsync(url, _accountUrl, payload, cancellationToken);
            }
            catch (AcmeException e) when (e.Status == HttpStatusCode.NotFound && retries < NotFoundRetries)
            {
                // A replica of the CA's database may not have a new object yet.
                await Task.Delay(Retries.At(retries), time, cancellationToken);
            }
        }
    }
}
