using System.Security.Cryptography;

namespace SwarmOrleans.Contracts;

/// <summary>The operator's key to managers that lock themselves (MGR-8): 32 random bytes. Its text opens the cluster: it never goes into a log.</summary>
public sealed class UnlockKey : IEquatable<UnlockKey>
{
    /// <summary>Bytes of a key.</summary>
    public const int Length = 32;

    private const string Prefix = "SWMKEY-1-";

    private readonly byte[] _secret;

    /// <summary>The key with these bytes.</summary>
    /// <exception cref="FormatException">They are not 32.</exception>
    public UnlockKey(ReadOnlySpan<byte> secret) =>
        _secret = secret.Length == Length ? secret.ToArray() : throw new FormatException($"invalid unlock key: it has {secret.Length} bytes, not {Length}");

    /// <summary>Its bytes.</summary>
    public ReadOnlySpan<byte> Secret => _secret;

    /// <summary>What an operator writes down: <c>SWMKEY-1-</c> and 43 characters.</summary>
    public string Text => Prefix + Convert.ToBase64String(_secret).TrimEnd('=');

    /// <summary>A new random key.</summary>
    public static UnlockKey Create() => new(RandomNumberGenerator.GetBytes(Length));

    /// <summary>Reads what <see cref="Text"/> wrote.</summary>
    /// <exception cref="FormatException">It is not of that form.</exception>
    public static UnlockKey Parse(string text)
    {
        ArgumentNullException.ThrowIfNull(text);
        var secret = new byte[Length];
        return text.StartsWith(Prefix, StringComparison.Ordinal)
            && Convert.TryFromBase64String(text[Prefix.Length..] + "=", secret, out var written) && written == Length
            ? new UnlockKey(secret)
            : throw new FormatException("invalid unlock key: it must be SWMKEY-1- and 43 characters");
    }

    /// <inheritdoc />
    public bool Equals(UnlockKey? other) => other is not null && CryptographicOperations.FixedTimeEquals(_secret, other._secret);

    /// <inheritdoc />
    public override bool Equals(object? obj) => Equals(obj as UnlockKey);

    /// <inheritdoc />
    public override int GetHashCode() => BitConverter.ToInt32(_secret);
}
