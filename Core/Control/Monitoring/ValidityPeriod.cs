using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Google.Protobuf;

namespace SwarmOrleans.Control.Monitoring;

/// <summary>When a certificate is valid.</summary>
internal sealed record ValidityPeriod(DateTimeOffset Begin, DateTimeOffset End)
{
    /// <summary>Of the first certificate in a PEM text; null if there is none.</summary>
    public static ValidityPeriod? Of(ByteString? pem)
    {
        if (pem is null || pem.IsEmpty)
        {
            return null;
        }

        try
        {
            using var certificate = X509Certificate2.CreateFromPem(pem.ToStringUtf8());
            return new ValidityPeriod(certificate.NotBefore.ToUniversalTime(), certificate.NotAfter.ToUniversalTime());
        }
        catch (CryptographicException)
        {
            return null;
        }
    }
}
