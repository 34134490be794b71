using System.Security.Cryptography;
using System.Text;
using Google.Protobuf;

namespace SwarmOrleans.Contracts;

/// <summary>The operator's RSA public key, which automatic backups are encrypted to.</summary>
public sealed class BackupKey
{
    private const int MinBits = 2048;

    private BackupKey(RSA key) => (Pem, Fingerprint) = (key.ExportSubjectPublicKeyInfoPem(), FingerprintOf(key));

    /// <summary>The key as a <c>PUBLIC KEY</c> block.</summary>
    public string Pem { get; }

    /// <summary>SHA-256 of the SubjectPublicKeyInfo, in hex.</summary>
    public string Fingerprint { get; }

    /// <summary>Parses a PEM public key.</summary>
    /// <exception cref="FormatException">It is not an RSA public key, or is too short.</exception>
    public static BackupKey Parse(string pem)
    {
        ArgumentNullException.ThrowIfNull(pem);
        if (pem.Contains("PRIVATE KEY", StringComparison.Ordinal))
        {
            throw new FormatException("must not contain a private key; extract the public key with openssl pkey -pubout");
        }

        try
        {
            using var rsa = RSA.Create();
            rsa.ImportFromPem(pem);
            var key = rsa.KeySize >= MinBits ? new BackupKey(rsa) : throw new FormatException($"must have at least {MinBits} bits, but has {rsa.KeySize}");

            // Some malformed keys fail only when used.
            key.Encrypt("probe");
            return key;
        }
        catch (Exception e) when (e is ArgumentException or CryptographicException)
        {
            throw new FormatException("must be one RSA public key in PEM format", e);
        }
    }

    /// <summary>Recovers the passphrase of an automatic backup.</summary>
    /// <param name="header">The backup's header.</param>
    /// <param name="privateKeyPem">The private key.</param>
    /// <param name="keyPassphrase">The passphrase of an encrypted private key; otherwise empty.</param>
    /// <exception cref="FormatException">The key does not open this backup.</exception>
    public static string Decrypt(BackupHeader header, string privateKeyPem, string keyPassphrase)
    {
        ArgumentNullException.ThrowIfNull(header);
        ArgumentNullException.ThrowIfNull(privateKeyPem);
        if (header.EncryptedPassphrase.IsEmpty)
        {
            throw new FormatException("this backup is encrypted with a passphrase, not to a public key");
        }

        var isEncrypted = privateKeyPem.Contains("ENCRYPTED PRIVATE KEY", StringComparison.Ordinal);
        try
        {
            using var rsa = RSA.Create();
            if (isEncrypted)
            {
                rsa.ImportFromEncryptedPem(privateKeyPem, keyPassphrase);
            }
            else
            {
                rsa.ImportFromPem(privateKeyPem);
            }

            return FingerprintOf(rsa) == header.KeyFingerprint
                ? Encoding.UTF8.GetString(rsa.Decrypt(header.EncryptedPassphrase.Span, RSAEncryptionPadding.OaepSHA256))
                : throw new FormatException($"this backup is encrypted to another key, with fingerprint {header.KeyFingerprint}");
        }
        catch (Exception e) when (e is ArgumentException or CryptographicException)
        {
            throw new FormatException(isEncrypted ? "the key is encrypted, and its passphrase is missing or wrong" : "must be one RSA private key in PEM format", e);
        }
    }

    /// <summary>Encrypts a backup's passphrase.</summary>
    public ByteString Encrypt(string passphrase)
    {
        using var rsa = RSA.Create();
        rsa.ImportFromPem(Pem);
        return ByteString.CopyFrom(rsa.Encrypt(Encoding.UTF8.GetBytes(passphrase), RSAEncryptionPadding.OaepSHA256));
    }

    private static string FingerprintOf(RSA key) => Convert.ToHexStringLower(SHA256.HashData(key.ExportSubjectPublicKeyInfo()));
}
