using System.Formats.Asn1;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace SwarmOrleans.Security;

/// <summary>The CA for .localhost and .internal names. Users install it in their browsers, so name constraints keep it from vouching for anything else.</summary>
/// <param name="certificate">PEM.</param>
/// <param name="key">PEM.</param>
public sealed class LocalCa(string certificate, string key)
{
    private const string NameConstraintsOid = "2.5.29.30", ServerAuthenticationOid = "1.3.6.1.5.5.7.3.1";

    private static readonly TimeSpan Lifetime = TimeSpan.FromDays(30), ClockSkew = TimeSpan.FromHours(1);

    /// <summary>The root certificate as PEM.</summary>
    public string Certificate => certificate;

    /// <summary>Its private key as PEM.</summary>
    public string Key => key;

    /// <summary>A new CA, valid for 20 years.</summary>
    public static LocalCa Create(DateTimeOffset now)
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var request = new CertificateRequest($"CN=SwarmOrleans local CA {RandomNumberGenerator.GetHexString(8)}", key, HashAlgorithmName.SHA256);
        request.CertificateExtensions.Add(X509BasicConstraintsExtension.CreateForCertificateAuthority(0));
        request.CertificateExtensions.Add(new X509KeyUsageExtension(X509KeyUsageFlags.KeyCertSign, critical: true));
        request.CertificateExtensions.Add(new X509SubjectKeyIdentifierExtension(request.PublicKey, critical: false));
        request.CertificateExtensions.Add(NameConstraints());
        using var root = request.CreateSelfSigned(now.AddDays(-1), now.AddYears(20));
        return new LocalCa(root.ExportCertificatePem(), key.ExportPkcs8PrivateKeyPem());
    }

    /// <summary>A PEM certificate for the host and its PEM key.</summary>
    public string Issue(string host, string hostKey, DateTimeOffset now)
    {
        using var root = X509Certificate2.CreateFromPem(certificate, key);
        using var own = ServerCertificate.OpenKey(hostKey);
        var request = ServerCertificate.RequestFor(host, own, "O=SwarmOrleans");
        request.CertificateExtensions.Add(new X509KeyUsageExtension(X509KeyUsageFlags.DigitalSignature, critical: true));
        request.CertificateExtensions.Add(new X509EnhancedKeyUsageExtension([new Oid(ServerAuthenticationOid)], critical: false));
        request.CertificateExtensions.Add(X509AuthorityKeyIdentifierExtension.CreateFromCertificate(root, includeKeyIdentifier: true, includeIssuerAndSerial: false));

        // The overload that takes the root throws in its last 30 days.
        using var rootKey = root.GetECDsaPrivateKey()!;
        var signer = X509SignatureGenerator.CreateForECDsa(rootKey);
        using var issued = request.Create(
            root.SubjectName, signer, now - ClockSkew, now + Lifetime, RandomNumberGenerator.GetBytes(16));
        return issued.ExportCertificatePem();
    }

    // RFC 5280, 4.2.1.10: two permitted DNS subtrees, and all IPv4 and IPv6 addresses excluded.
    private static X509Extension NameConstraints()
    {
        const int Permitted = 0, Excluded = 1, DnsName = 2, IpAddress = 7;
        var writer = new AsnWriter(AsnEncodingRules.DER);
        using (writer.PushSequence())
        {
            Subtrees(Permitted, DnsName, [.. "localhost"u8], [.. "internal"u8]);
            Subtrees(Excluded, IpAddress, new byte[8], new byte[32]);
        }

        return new X509Extension(NameConstraintsOid, writer.Encode(), critical: true);

        void Subtrees(int list, int kind, params byte[][] names)
        {
            using var subtrees = writer.PushSequence(new Asn1Tag(TagClass.ContextSpecific, list));
            foreach (var name in names)
            {
                using var subtree = writer.PushSequence();
                writer.WriteOctetString(name, new Asn1Tag(TagClass.ContextSpecific, kind));
            }
        }
    }
}
