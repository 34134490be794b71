using System.Security.Cryptography.X509Certificates;

namespace SwarmOrleans.Security;

/// <summary>Verifies chains against the cluster's own roots; the machine's trust store plays no part.</summary>
internal static class CertificateChains
{
    /// <summary>Null when <paramref name="leaf"/> leads to one of <paramref name="roots"/> and all are valid at that time, else why not.</summary>
    public static string? Verify(
        X509Certificate2 leaf, X509Certificate2Collection? intermediates, X509Certificate2Collection roots, DateTimeOffset at)
    {
        using var chain = new X509Chain { ChainPolicy = PolicyOf(roots) };
        chain.ChainPolicy.VerificationTime = at.UtcDateTime;
        if (intermediates is not null)
        {
            chain.ChainPolicy.ExtraStore.AddRange(intermediates);
        }

        return chain.Build(leaf) ? null : string.Join(", ", chain.ChainStatus.Select(s => s.StatusInformation.Trim()));
    }

    /// <summary>
    /// Trusts these roots alone. TLS is given it as well: it builds a chain before it asks us, which with the machine's hundreds of authorities would be a good
    /// part of a handshake's cost.
    /// </summary>
    public static X509ChainPolicy PolicyOf(X509Certificate2Collection roots)
    {
        var policy = new X509ChainPolicy
        {
            TrustMode = X509ChainTrustMode.CustomRootTrust,
            RevocationMode = X509RevocationMode.NoCheck,
            DisableCertificateDownloads = true,
        };
        policy.CustomTrustStore.AddRange(roots);
        return policy;
    }

    /// <summary>The authority that has issued <paramref name="certificate"/>, if it is among the candidates.</summary>
    public static X509Certificate2? IssuerOf(X509Certificate2 certificate, IEnumerable<X509Certificate2> candidates)
    {
        var key = certificate.Extensions.OfType<X509AuthorityKeyIdentifierExtension>().FirstOrDefault()?.KeyIdentifier;
        return candidates.FirstOrDefault(c => c.SubjectName.RawData.AsSpan().SequenceEqual(certificate.IssuerName.RawData)
            && (key is null || c.Extensions.OfType<X509SubjectKeyIdentifierExtension>().FirstOrDefault() is not { } own
                || own.SubjectKeyIdentifierBytes.Span.SequenceEqual(key.Value.Span)));
    }
}
