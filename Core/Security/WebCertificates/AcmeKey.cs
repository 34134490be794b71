using System.Buffers.Text;
using System.Security.Cryptography;
using System.Text;
using System.Text.Json.Nodes;

namespace SwarmOrleans.Security;

/// <summary>The P-256 key of an ACME account.</summary>
public sealed class AcmeKey(string pem)
{
    /// <summary>The private key.</summary>
    public string Pem => pem;

    /// <summary>Its JWK thumbprint (RFC 7638), which is public.</summary>
    public string Thumbprint => Base64Url.EncodeToString(SHA256.HashData(Encoding.UTF8.GetBytes(Jwk().ToJsonString())));

    /// <summary>The JWS of a request. Without an account URL it carries the public key, and without a payload it is a POST-as-GET.</summary>
    internal string Sign(string url, string nonce, string? accountUrl, JsonObject? payload)
    {
        var header = Encode(new JsonObject { ["alg"] = "ES256", ["nonce"] = nonce, ["url"] = url, [accountUrl is null ? "jwk" : "kid"] = accountUrl is null ? Jwk() : accountUrl });
        using var key = ServerCertificate.OpenKey(pem);
        var signature = key.SignData(Encoding.ASCII.GetBytes($"{header}.{Encode(payload)}"), HashAlgorithmName.SHA256);
        return new JsonObject { ["protected"] = header, ["payload"] = Encode(payload), ["signature"] = Base64Url.EncodeToString(signature) }.ToJsonString();
    }

    /// <summary>The public key as a JWS, with the external account's MAC.</summary>
    internal JsonObject BindTo(ExternalAccount account, string url)
    {
        var header = Encode(new JsonObject { ["alg"] = "HS256", ["kid"] = account.KeyId, ["url"] = url });
        var payload = Encode(Jwk());
        var mac = HMACSHA256.HashData(account.HmacKey.Span, Encoding.ASCII.GetBytes($"{header}.{payload}"));
        return new JsonObject
        {
            ["protected"] = header,
            ["payload"] = payload,
            ["signature"] = Base64Url.EncodeToString(mac),
        };
    }

    private static string Encode(JsonObject? value) => Base64Url.EncodeToString(Encoding.UTF8.GetBytes(value?.ToJsonString() ?? ""));

    // The thumbprint depends on this order.
    private JsonObject Jwk()
    {
        using var key = ServerCertificate.OpenKey(pem);
        var point = key.ExportParameters(includePrivateParameters: false).Q;
        return new JsonObject { ["crv"] = "P-256", ["kty"] = "EC", ["x"] = Base64Url.EncodeToString(point.X), ["y"] = Base64Url.EncodeToString(point.Y) };
    }
}
