namespace SwarmOrleans.Security;

/// <summary>The credentials that bind a new ACME account to a customer of the CA (RFC 8555, 7.3.4).</summary>
/// <param name="KeyId">Names the key.</param>
/// <param name="HmacKey">Secret.</param>
public sealed record ExternalAccount(string KeyId, ReadOnlyMemory<byte> HmacKey);
