using System.Security.Authentication;
using System.Security.Cryptography.X509Certificates;

namespace SwarmOrleans.Security;

/// <summary>A manager of this cluster is refused for its certificate's dates, so a later attempt may work.</summary>
internal sealed class CertificateTimeException(string message) : AuthenticationException(message)
{
    public static void ThrowIfOutOfDate(X509Certificate2? certificate, string clusterId, DateTimeOffset now)
    {
        if (certificate is null || PeerIdentity.Of(certificate)?.ClusterId != clusterId)
        {
            return;
        }

        var start = new DateTimeOffset(certificate.NotBefore);
        var end = new DateTimeOffset(certificate.NotAfter);
        if (now < start || now > end)
        {
            throw new CertificateTimeException(
                $"the manager's certificate is valid from {start:u} to {end:u}, and this node's time is {now:u}; "
                + "check both clocks");
        }
    }
}
