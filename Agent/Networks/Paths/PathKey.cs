using System.Security.Cryptography;
using Google.Protobuf;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.Agent.Networks;

/// <summary>The key that proves a node's identity on a path. The managers distribute its public half.</summary>
internal sealed class PathKey : IDisposable
{
    private readonly ECDiffieHellman _key = ECDiffieHellman.Create(ECCurve.NamedCurves.nistP256);

    public PathKey() => Public = ByteString.CopyFrom(_key.ExportSubjectPublicKeyInfo());

    public ByteString Public { get; private set; }

    /// <summary>Reads or creates the file, so that peers know the node also at a boot without managers.</summary>
    public static PathKey Open(string file)
    {
        var key = new PathKey();
        try
        {
            if (!key.TryLoad(file))
            {
                DurableFile.Replace(file, key._key.ExportPkcs8PrivateKey(), NetworkFiles.Private);
            }
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            // On a full disk, the key lasts as long as this process.
        }

        return key;
    }

    /// <summary>The secret that only this node and that one know; null if the peer's key is invalid.</summary>
    public byte[]? SharedWith(ByteString publicKey)
    {
        try
        {
            using var peer = ECDiffieHellman.Create();
            peer.ImportSubjectPublicKeyInfo(publicKey.Span, out _);
            using var half = peer.PublicKey;
            return _key.DeriveKeyFromHash(half, HashAlgorithmName.SHA256);
        }
        catch (Exception e) when (e is CryptographicException or ArgumentException or PlatformNotSupportedException)
        {
            return null;
        }
    }

    public void Dispose() => _key.Dispose();

    private bool TryLoad(string file)
    {
        try
        {
            _key.ImportPkcs8PrivateKey(File.ReadAllBytes(file), out _);
            Public = ByteString.CopyFrom(_key.ExportSubjectPublicKeyInfo());
            return true;
        }
        catch (Exception e) when (e is FileNotFoundException or CryptographicException)
        {
            return false;
        }
    }
}
