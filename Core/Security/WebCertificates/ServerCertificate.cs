using System.Buffers.Text;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;

namespace SwarmOrleans.Security;

/// <summary>The facts of a web server's certificate.</summary>
/// <param name="Names">Its DNS names in lower case.</param>
/// <param name="NotBefore">Start of its validity.</param>
/// <param name="NotAfter">End of its validity.</param>
/// <param name="RenewalId">Its identifier in ARI (RFC 9773); null without an authority key identifier.</param>
public sealed record ServerCertificate(IReadOnlyList<string> Names, DateTimeOffset NotBefore, DateTimeOffset NotAfter, string? RenewalId)
{
    /// <summary>After two thirds of its lifetime.</summary>
    public DateTimeOffset RenewAt => NotAfter - ((NotAfter - NotBefore) / 3);

    /// <summary>Reads the first certificate of a PEM chain.</summary>
    /// <exception cref="CryptographicException">It is invalid, has no DNS name, or does not match the key.</exception>
    public static ServerCertificate Parse(string chain, string key)
    {
        try
        {
            ReadAll(chain);
            using var leaf = X509Certificate2.CreateFromPem(chain, key);
            var names = leaf.Extensions.OfType<X509SubjectAlternativeNameExtension>().SelectMany(e => e.EnumerateDnsNames()).Select(n => n.ToLowerInvariant()).Distinct().ToList();
            var issuer = leaf.Extensions.OfType<X509AuthorityKeyIdentifierExtension>().FirstOrDefault()?.KeyIdentifier;
            var renewalId = issuer is { } id ? $"{Base64Url.EncodeToString(id.Span)}.{Base64Url.EncodeToString(leaf.SerialNumberBytes.Span)}" : null;
            return names.Count > 0
                ? new ServerCertificate(names, leaf.NotBefore.ToUniversalTime(), leaf.NotAfter.ToUniversalTime(), renewalId)
                : throw new CryptographicException("the certificate has no DNS name");
        }
        catch (ArgumentException e)
        {
            throw new CryptographicException("the key does not match the certificate", e);
        }
    }

    /// <summary>Starts each block on a new line. A block after a byte order mark, or joined to the previous one, would be ignored.</summary>
    public static string Normalize(ReadOnlySpan<byte> pem) => Encoding.UTF8.GetString(pem).Replace("\uFEFF", "", StringComparison.Ordinal).Replace("-----BEGIN", "\n-----BEGIN", StringComparison.Ordinal);

    /// <summary>Every certificate in a PEM text.</summary>
    public static X509Certificate2Collection ReadAll(string pem)
    {
        var all = new X509Certificate2Collection();
        all.ImportFromPem(pem);
        return all;
    }

    /// <summary>A new P-256 key as PEM.</summary>
    public static string NewKey()
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        return key.ExportPkcs8PrivateKeyPem();
    }

    internal static ECDsa OpenKey(string pem)
    {
        var key = ECDsa.Create();
        key.ImportFromPem(pem);
        return key;
    }

    internal static CertificateRequest RequestFor(string host, ECDsa key, string subject = "")
    {
        var names = new SubjectAlternativeNameBuilder();
        names.AddDnsName(host);
        return new CertificateRequest(subject, key, HashAlgorithmName.SHA256) { CertificateExtensions = { names.Build(critical: subject.Length == 0) } };
    }
}
