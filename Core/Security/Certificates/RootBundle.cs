using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;

namespace SwarmOrleans.Security;

/// <summary>The roots that a cluster trusts, as PEM. Its exact bytes are what join tokens pin.</summary>
public static class RootBundle
{
    private const int MinRsaBits = 2048;

    // SHA-2 with RSA (PKCS#1) or ECDSA; Docker engines accept no others.
    private static readonly HashSet<string> StrongSignatures =
    [
        "1.2.840.113549.1.1.11", "1.2.840.113549.1.1.12", "1.2.840.113549.1.1.13", "1.2.840.10045.4.3.2", "1.2.840.10045.4.3.3", "1.2.840.10045.4.3.4",
    ];

    private static readonly HashSet<string> Curves = ["1.3.132.0.33", "1.2.840.10045.3.1.7", "1.3.132.0.34", "1.3.132.0.35"];

    /// <summary>Reads the roots and checks that each can be one: it is valid now, has signed itself, and has a strong key and signature.</summary>
    /// <exception cref="InvalidDataException">It is not; the message names the rule.</exception>
    public static X509Certificate2Collection Parse(byte[] pem, DateTimeOffset now)
    {
        var roots = Read(pem);
        if (roots.Count == 0)
        {
            throw new InvalidDataException("no valid root CA certificates found");
        }

        foreach (var root in roots)
        {
            RequireStrong(root);
            if (CertificateChains.Verify(root, null, [root], now) is { } failure)
            {
                throw new InvalidDataException($"the root CA certificate {root.Subject} is not valid: {failure}");
            }
        }

        return roots;
    }

    /// <summary>The certificates of a PEM text in their order; what stands between them is left out.</summary>
    /// <exception cref="InvalidDataException">One cannot be decoded.</exception>
    public static X509Certificate2Collection Read(byte[] pem)
    {
        try
        {
            var certificates = new X509Certificate2Collection();
            certificates.ImportFromPem(Encoding.UTF8.GetString(pem));
            return certificates;
        }
        catch (CryptographicException e)
        {
            throw new InvalidDataException($"the certificate cannot be decoded: {e.Message}", e);
        }
    }

    /// <summary>The same certificates without headers and white space around them: equal bytes for equal bundles.</summary>
    public static byte[] Normalize(byte[] pem) =>
        Encoding.ASCII.GetBytes(string.Concat(Read(pem).Select(c => c.ExportCertificatePem() + "\n")));

    /// <summary>True when both hold the same certificates in the same order.</summary>
    public static bool AreSame(byte[] a, byte[] b) => a.AsSpan().SequenceEqual(b) || Normalize(a).AsSpan().SequenceEqual(Normalize(b));

    /// <summary>Refuses keys and signatures that engines would refuse.</summary>
    internal static void RequireStrong(X509Certificate2 certificate)
    {
        if (!StrongSignatures.Contains(certificate.SignatureAlgorithm.Value ?? ""))
        {
            throw new InvalidDataException(
                $"unsupported signature algorithm {certificate.SignatureAlgorithm.FriendlyName}: it must be SHA-256, 384 or 512 with RSA or ECDSA");
        }

        using var rsa = certificate.GetRSAPublicKey();
        using var elliptic = certificate.GetECDsaPublicKey();
        if (rsa is not null && (rsa.KeySize < MinRsaBits || rsa.ExportParameters(false).Exponent is [1] or null))
        {
            throw new InvalidDataException($"unsupported RSA key: it must have at least {MinRsaBits} bits and an exponent above 1");
        }

        if (elliptic is not null && !Curves.Contains(elliptic.ExportParameters(false).Curve.Oid.Value ?? ""))
        {
            throw new InvalidDataException("unsupported ECDSA curve: it must be P-224, P-256, P-384 or P-521");
        }

        if (rsa is null && elliptic is null)
        {
            throw new InvalidDataException("unsupported key: it must be RSA or ECDSA");
        }
    }
}
