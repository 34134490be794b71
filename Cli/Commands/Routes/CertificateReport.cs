using SwarmOrleans.Contracts;

namespace SwarmOrleans.Cli.Commands.Routes;

/// <summary>Says what has become of the certificates that have left the list. Pure.</summary>
internal static class CertificateReport
{
    private const int MaxHosts = 10;

    public static string Describe(SecretCertificate kept) => $"{kept.SecretName} still serves {Join(kept.KeptFor)}";

    public static IEnumerable<string> LinesOf(IngressInfo info) => info.ReplacedCertificates.Select(kept =>
        $"The replaced certificate {Describe(kept)}: a host keeps it until another covers that host. "
        + $"--certificate-add {kept.SecretName} lists it again, and --certificate-rm {kept.SecretName} withdraws it.");

    /// <summary>Whether the request takes a certificate off the list, or withdraws one.</summary>
    public static bool DropsAny(IngressInfo stored, UpdateIngressRequest request) =>
        request.WithdrawnCertificates.Count > 0
        || stored.Spec.CertificateSecrets.Except(request.Spec.CertificateSecrets).Any();

    /// <summary>Names the hosts that have lost their certificate on request.</summary>
    public static IEnumerable<string> WarningsOf(ListRoutesResponse before, ListRoutesResponse after)
    {
        var covered = before.Routes.Where(r => r.Certificate?.NotAfter is not null).Select(r => r.Route.Host);
        var bare = after.Routes.Where(r => r.Certificate is { NotAfter: null }).Select(r => r.Route.Host);
        var lost = bare.Intersect(covered).ToList();
        if (lost.Count > 0)
        {
            yield return $"no certificate covers {Join(lost)} now; --certificate-add adds one";
        }
    }

    private static string Join(IReadOnlyList<string> hosts)
    {
        var shown = string.Join(", ", hosts.Take(MaxHosts));
        return hosts.Count > MaxHosts ? $"{shown} and {hosts.Count - MaxHosts} more" : shown;
    }
}
