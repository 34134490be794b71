using System.Text.Json.Serialization;

namespace SwarmOrleans.Security;

/// <summary>A cfssl sign request.</summary>
public sealed record CfsslRequest
{
    /// <summary>Names that the certificate is to have.</summary>
    [JsonPropertyName("hosts")]
    public IReadOnlyList<string> Hosts { get; init; } = [];

    /// <summary>The request, PEM.</summary>
    [JsonPropertyName("certificate_request")]
    public required string CertificateRequest { get; init; }

    /// <summary>The subject, whatever the request says.</summary>
    [JsonPropertyName("subject")]
    public CfsslSubject? Subject { get; init; }

    /// <summary>Which of the authority's profiles to use; empty for its default.</summary>
    [JsonPropertyName("profile")]
    public string Profile { get; init; } = "";

    /// <summary>More extensions of the certificate.</summary>
    [JsonPropertyName("extensions")]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<CfsslExtension>? Extensions { get; init; }
}

/// <summary>A subject.</summary>
/// <param name="CommonName">Common name.</param>
/// <param name="Names">The other parts.</param>
public sealed record CfsslSubject(
    [property: JsonPropertyName("CN")] string CommonName, [property: JsonPropertyName("names")] IReadOnlyList<CfsslName> Names);

/// <summary>Parts of a subject.</summary>
/// <param name="Unit">Organizational unit.</param>
/// <param name="Organization">Organization.</param>
public sealed record CfsslName([property: JsonPropertyName("OU")] string Unit, [property: JsonPropertyName("O")] string Organization);

/// <summary>An extension.</summary>
/// <param name="Id">Its object identifier.</param>
/// <param name="IsCritical">Whoever does not know it must refuse the certificate.</param>
/// <param name="Value">DER, hexadecimal.</param>
public sealed record CfsslExtension(
    [property: JsonPropertyName("id")] string Id,
    [property: JsonPropertyName("critical")] bool IsCritical,
    [property: JsonPropertyName("value")] string Value);

/// <summary>A cfssl sign response.</summary>
/// <param name="Success">False when it refuses.</param>
/// <param name="Result">The certificate.</param>
/// <param name="Errors">Why it refuses.</param>
public sealed record CfsslReply(
    [property: JsonPropertyName("success")] bool Success,
    [property: JsonPropertyName("result")] CfsslCertificate? Result,
    [property: JsonPropertyName("errors")] IReadOnlyList<CfsslError>? Errors);

/// <summary>An issued certificate.</summary>
/// <param name="Certificate">PEM.</param>
public sealed record CfsslCertificate([property: JsonPropertyName("certificate")] string Certificate);

/// <summary>A cfssl error.</summary>
/// <param name="Code">cfssl's number for it.</param>
/// <param name="Message">In words.</param>
public sealed record CfsslError([property: JsonPropertyName("code")] int Code, [property: JsonPropertyName("message")] string Message);
