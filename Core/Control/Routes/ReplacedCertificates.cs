using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Calls;
using SwarmOrleans.Store;

namespace SwarmOrleans.Control.Routes;

/// <summary>Keeps a certificate that has left the settings for the hosts that have no other. Pure.</summary>
public static class ReplacedCertificates
{
    /// <summary>The settings without the hosts that no longer need one; null if nothing changes.</summary>
    public static IngressConfig? Trim(StoreView view, DateTimeOffset now)
    {
        if (view.IngressConfig is not { } config || !In(config).Any())
        {
            return null;
        }

        var next = config.Clone();
        next.SecretCertificates.Clear();
        next.SecretCertificates.AddRange(ListedIn(config));
        foreach (var certificate in In(config))
        {
            Keep(view, next, certificate, certificate.KeptFor, now);
        }

        return next.Equals(config) ? null : next;
    }

    /// <summary>Those that still serve.</summary>
    public static IEnumerable<SecretCertificate> In(IngressConfig? config) =>
        config?.SecretCertificates.Where(certificate => certificate.KeptFor.Count > 0) ?? [];

    internal static IEnumerable<SecretCertificate> ListedIn(IngressConfig? config) =>
        config?.SecretCertificates.Where(certificate => certificate.KeptFor.Count == 0) ?? [];

    /// <summary>Adds them to new settings, which have only the certificates of their spec so far.</summary>
    /// <exception cref="UseCaseException">A certificate to withdraw is unknown, or still listed.</exception>
    internal static void Carry(StoreView view, IngressConfig next, IList<string> withdrawn, DateTimeOffset now)
    {
        var unlisted = (view.IngressConfig?.SecretCertificates ?? [])
            .ExceptBy(next.SecretCertificates.Select(c => c.SecretId), c => c.SecretId)
            .ToList();
        var names = StringComparer.OrdinalIgnoreCase;
        if (withdrawn.Except(unlisted.Select(c => c.SecretName), names).FirstOrDefault() is { } unknown)
        {
            throw UseCaseException.Invalid(
                $"withdrawn_certificates: {unknown} must be a certificate in use that the spec does not list");
        }

        // That is how older clients send "none".
        if (withdrawn.Count == 0 && next.SecretCertificates.Count == 0 && ListedIn(view.IngressConfig).Any())
        {
            return;
        }

        var hosts = RouteQueries.All(view).Where(route => !route.PlainHttp).Select(route => route.Host).ToList();
        if (next.Spec.DefaultSni.Length > 0)
        {
            hosts.Add(next.Spec.DefaultSni);
        }

        foreach (var certificate in unlisted.ExceptBy(withdrawn, c => c.SecretName, names))
        {
            // A wildcard route also serves the single hosts that a certificate names.
            var served = hosts.Where(certificate.Covers)
                .Union(certificate.Names.Where(name => hosts.Contains(RouteSyntax.WildcardOf(name))));
            Keep(view, next, certificate, certificate.KeptFor.Count > 0 ? certificate.KeptFor : served, now);
        }
    }

    private static void Keep(
        StoreView view, IngressConfig next, SecretCertificate replaced, IEnumerable<string> hosts, DateTimeOffset now)
    {
        var kept = replaced.Clone();
        kept.KeptFor.Clear();
        kept.KeptFor.AddRange(hosts.Where(host => !HasSuccessor(view, next, host, now)).Order(StringComparer.Ordinal));
        if (kept.KeptFor.Count > 0 && kept.NotAfter.ToDateTimeOffset() > now)
        {
            next.SecretCertificates.Add(kept);
        }
    }

    private static bool HasSuccessor(StoreView view, IngressConfig config, string host, DateTimeOffset now)
    {
        if (ListedIn(config).Any(listed => listed.Covers(host) && listed.NotAfter.ToDateTimeOffset() > now))
        {
            return true;
        }

        // Clients that trust the replaced certificate need not trust the local CA.
        return !RouteSyntax.IsLocal(host)
            && view.Find<HostCertificate>(host) is { IsForConsole: false } issued
            && issued.NotAfter?.ToDateTimeOffset() > now;
    }
}
