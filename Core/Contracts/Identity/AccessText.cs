using System.Buffers.Text;
using System.Security.Cryptography;
using System.Text;

namespace SwarmOrleans.Contracts;

/// <summary>A web console token: 32 random bytes. The cluster stores only its hash.</summary>
public static class AccessText
{
    private const string Prefix = "SWMWEB-1-";
    private const int Length = 32;

    /// <summary>A new one: <c>SWMWEB-1-</c> and 43 characters that an address can hold too.</summary>
    public static string Create() => Prefix + Base64Url.EncodeToString(RandomNumberGenerator.GetBytes(Length));

    /// <summary>The stored hash. 32 random bytes need no salt.</summary>
    public static byte[] Hash(string text) => SHA256.HashData(Encoding.UTF8.GetBytes(text));
}
