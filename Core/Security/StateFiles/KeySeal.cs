using System.Security.Cryptography;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.Security;

/// <summary>Encrypts a key file with the unlock key. Decryption with another key always fails.</summary>
internal static class KeySeal
{
    private const int NonceLength = 12;
    private const int TagLength = 16;

    // The input is a random key, so more rounds would add no security.
    private static readonly PbeParameters Parameters = new(PbeEncryptionAlgorithm.Aes256Cbc, HashAlgorithmName.SHA256, 2048);

    /// <summary>A private key as encrypted PKCS#8, which other tools open with the unlock key's text as passphrase.</summary>
    public static byte[] SealPrivateKey(byte[] key, UnlockKey unlock)
    {
        using var algorithm = ECDsa.Create();
        algorithm.ImportPkcs8PrivateKey(key, out _);
        return algorithm.ExportEncryptedPkcs8PrivateKey(unlock.Text, Parameters);
    }

    /// <exception cref="NodeLockedException">It is another unlock key.</exception>
    public static byte[] OpenPrivateKey(byte[] content, UnlockKey unlock)
    {
        try
        {
            using var algorithm = ECDsa.Create();
            algorithm.ImportEncryptedPkcs8PrivateKey(unlock.Text, content, out _);
            return algorithm.ExportPkcs8PrivateKey();
        }
        catch (CryptographicException)
        {
            throw new NodeLockedException();
        }
    }

    /// <summary>Nonce, tag and content.</summary>
    public static byte[] Seal(ReadOnlySpan<byte> content, UnlockKey unlock)
    {
        var result = new byte[NonceLength + TagLength + content.Length];
        RandomNumberGenerator.Fill(result.AsSpan(0, NonceLength));
        using var cipher = Cipher(unlock);
        cipher.Encrypt(result.AsSpan(0, NonceLength), content, result.AsSpan(NonceLength + TagLength), result.AsSpan(NonceLength, TagLength));
        return result;
    }

    /// <exception cref="NodeLockedException">It is another unlock key, or the content is damaged.</exception>
    public static byte[] Open(ReadOnlySpan<byte> content, UnlockKey unlock)
    {
        var result = new byte[Math.Max(0, content.Length - NonceLength - TagLength)];
        try
        {
            using var cipher = Cipher(unlock);
            cipher.Decrypt(content[..NonceLength], content[(NonceLength + TagLength)..], content.Slice(NonceLength, TagLength), result);
            return result;
        }
        catch (Exception e) when (e is CryptographicException or ArgumentOutOfRangeException)
        {
            throw new NodeLockedException();
        }
    }

    // The same key as passphrase elsewhere: what one use tells must not help against the other.
    private static AesGcm Cipher(UnlockKey unlock)
    {
        Span<byte> key = stackalloc byte[UnlockKey.Length];
        HKDF.DeriveKey(HashAlgorithmName.SHA256, unlock.Secret, key, [], "swarm-keyring"u8);
        return new AesGcm(key, TagLength);
    }
}
