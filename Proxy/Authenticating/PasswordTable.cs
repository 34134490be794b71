using System.Collections.Concurrent;
using System.Security.Cryptography;
using Org.BouncyCastle.Crypto.Generators;
using SwarmOrleans.Contracts;
using System.Runtime.InteropServices;

namespace SwarmOrleans.Proxy.Authenticating;

/// <summary>The users of one secret, with a digest of the password that each has last proved. Thread-safe.</summary>
internal sealed class PasswordTable(ProxyPasswords spec)
{
    private readonly string _salt = RandomNumberGenerator.GetHexString(16);

    // One entry of 32 bytes for each user at most.
    private readonly ConcurrentDictionary<string, byte[]> _proven = new();

    public ProxyPasswords Spec => spec;

    public bool IsProven(BasicCredentials credentials)
    {
        var digest = DigestOf(credentials);
        return _proven.TryGetValue(credentials.User, out var known)
            && CryptographicOperations.FixedTimeEquals(digest, known);
    }

    /// <summary>Blocks for as long as bcrypt takes, also for an unknown user.</summary>
    public bool Verify(BasicCredentials credentials)
    {
        var isUser = spec.Hashes.TryGetValue(credentials.User, out var hash);
        var matches = OpenBsdBCrypt.CheckPassword(hash ?? spec.Hashes.Values.First(), [.. credentials.Password]);
        if (isUser && matches)
        {
            _proven[credentials.User] = DigestOf(credentials);
        }

        return isUser && matches;
    }

    private byte[] DigestOf(BasicCredentials credentials) =>
        SHA256.HashData(MemoryMarshal.AsBytes((_salt + credentials.Password).AsSpan()));
}
