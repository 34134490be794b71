using System.Net;
using System.Text.Json;
using System.Text.Json.Serialization;

namespace SwarmOrleans.Security;

/// <summary>An ACME request or order failed.</summary>
public sealed class AcmeException(string message, Exception? inner = null) : Exception(message, inner)
{
    /// <summary>The CA has refused the request or the order. Otherwise it was unreachable or slow, and the same order can continue.</summary>
    public bool IsRefusal { get; init; }

    /// <summary>It has refused the account, so no validation has counted against a rate limit.</summary>
    public bool IsAboutAccount { get; init; }

    /// <summary>The problem type without its URN prefix, such as <c>rateLimited</c>.</summary>
    public string Type { get; init; } = "";

    /// <summary>The status of the CA's response; null if it was no error, or there was none.</summary>
    public HttpStatusCode? Status { get; init; }

    /// <summary>How long the CA asks to wait.</summary>
    public TimeSpan? RetryAfter { get; init; }
}

/// <summary>When the CA suggests renewing a certificate (RFC 9773).</summary>
public sealed record RenewalWindow(DateTimeOffset Start, DateTimeOffset End);

internal sealed record AcmeDirectory(
    string NewNonce, string NewAccount, string NewOrder, string? RenewalInfo = null, AcmeMeta? Meta = null);

internal sealed record AcmeMeta(bool ExternalAccountRequired = false);

internal sealed record AcmeOrder(string Status, string[] Authorizations, string Finalize, string? Certificate = null, AcmeProblem? Error = null);

internal sealed record AcmeAuthorization(string Status, AcmeChallenge[] Challenges);

internal sealed record AcmeChallenge(string Type, string Url, string Status, AcmeProblem? Error = null);

internal sealed record AcmeRenewalInfo(RenewalWindow SuggestedWindow);

internal sealed record AcmeProblem(string Type = "", string Detail = "")
{
    public AcmeException ToException(bool isRefusal = true, TimeSpan? retryAfter = null, HttpStatusCode? status = null)
    {
        var type = Type.Split(':')[^1];
        return new AcmeException($"{type}: {Detail}")
        {
            Type = type,
            IsRefusal = isRefusal && type != "badNonce",
            RetryAfter = retryAfter,
            Status = status,
        };
    }
}

internal sealed record AcmeResponse(string Body, string? Location, TimeSpan? RetryAfter)
{
    public string RequireLocation() =>
        Location ?? throw new AcmeException("the ACME server's response has no Location");

    public T Read<T>()
    {
        try
        {
            return (T)(JsonSerializer.Deserialize(Body, typeof(T), AcmeJson.Default) ?? throw new JsonException("it is null"));
        }
        catch (JsonException e)
        {
            throw new AcmeException($"invalid response from the ACME server: {e.Message}", e);
        }
    }
}

[JsonSourceGenerationOptions(
    JsonSerializerDefaults.Web, GenerationMode = JsonSourceGenerationMode.Metadata, RespectNullableAnnotations = true, RespectRequiredConstructorParameters = true)]
[JsonSerializable(typeof(AcmeDirectory))]
[JsonSerializable(typeof(AcmeOrder))]
[JsonSerializable(typeof(AcmeAuthorization))]
[JsonSerializable(typeof(AcmeRenewalInfo))]
internal sealed partial class AcmeJson : JsonSerializerContext;
