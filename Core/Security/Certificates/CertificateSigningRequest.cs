using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;

namespace SwarmOrleans.Security;

/// <summary>A new key and the request to certify it: an empty subject, since the authority decides what the node is (CA-3).</summary>
/// <param name="CsrPem">The request.</param>
/// <param name="KeyPem">The private key, PKCS#8; it never leaves the node.</param>
public sealed record CertificateSigningRequest(byte[] CsrPem, string KeyPem)
{
    /// <summary>A request for a new P-256 key.</summary>
    public static CertificateSigningRequest Create()
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        return For(key);
    }

    /// <summary>A request for a key that the node has already.</summary>
    internal static CertificateSigningRequest For(string keyPem)
    {
        using var key = ECDsa.Create();
        key.ImportFromPem(keyPem);
        return For(key);
    }

    private static CertificateSigningRequest For(ECDsa key)
    {
        var request = new CertificateRequest(new X500DistinguishedName([0x30, 0x00]), key, HashAlgorithmName.SHA256);
        return new CertificateSigningRequest(Encoding.ASCII.GetBytes(request.CreateSigningRequestPem() + "\n"), key.ExportPkcs8PrivateKeyPem());
    }

    /// <summary>The key that a request is for, whose holder has signed it. Nothing else in it matters.</summary>
    /// <exception cref="CryptographicException">It cannot be decoded, or its signature is wrong.</exception>
    public static PublicKey ReadKey(byte[] csrPem)
    {
        var pem = Encoding.ASCII.GetString(csrPem).Replace("NEW CERTIFICATE REQUEST", "CERTIFICATE REQUEST", StringComparison.Ordinal);
        try
        {
            return CertificateRequest.LoadSigningRequestPem(pem, HashAlgorithmName.SHA256).PublicKey;
        }
        catch (Exception e) when (e is ArgumentException or CryptographicException)
        {
            throw new CryptographicException($"CSR Decode failed: {e.Message}", e);
        }
    }
}
