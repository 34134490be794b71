using Google.Protobuf.WellKnownTypes;
using SwarmOrleans.Contracts;
using SwarmOrleans.Store;

namespace SwarmOrleans.Control.Routes;

/// <summary>The certificates that were ordered before the ACME directory changed. Pure.</summary>
public static class KeptCertificates
{
    /// <summary>
    /// When the current CA may replace the certificate of a former one: at its renewal, but not before half of the
    /// validity that it had left at the change. So a short trial of a staging CA also spares one that is due.
    /// </summary>
    /// <returns>Null if the row is not kept at this time.</returns>
    public static DateTimeOffset? KeptUntil(HostCertificate? row, IngressConfig config, DateTimeOffset now)
    {
        if (row is null || !IsFormer(row, config) || config.Reissue)
        {
            return null;
        }

        var changedAt = config.DirectoryChangedAt?.ToDateTimeOffset() ?? DateTimeOffset.UnixEpoch;
        var until = changedAt + ((row.NotAfter.ToDateTimeOffset() - changedAt) / 2);
        if (row.RenewAt?.ToDateTimeOffset() is { } renewAt && renewAt > until)
        {
            until = renewAt;
        }

        return until > now ? until : null;
    }

    /// <summary>By former directory, the routed hosts whose certificates are kept or are being reissued.</summary>
    public static IReadOnlyList<FormerCertificates> Summarize(StoreView view, IngressConfig config, DateTimeOffset now)
    {
        var rows = RouteQueries.All(view)
            .Where(route => !route.PlainHttp)
            .Select(route => route.Host)
            .Union(config.Spec.Console is { } console ? [console.Host] : [])
            .Select(host => view.Find<HostCertificate>(host))
            .OfType<HostCertificate>()
            .Where(row => IsFormer(row, config))
            .Where(row => row.IsForConsole || !config.SecretCertificates.Any(c => c.Covers(row.Id)))
            .Where(row => config.Reissue || KeptUntil(row, config, now) is not null);
        var summaries = rows.GroupBy(IssuerOf).Select(group => new FormerCertificates
        {
            Directory = group.Key,
            Hosts = (uint)group.Count(),
            FirstKeptUntil = group.Min(row => KeptUntil(row, config, now))?.ToTimestamp(),
            LastKeptUntil = group.Max(row => KeptUntil(row, config, now))?.ToTimestamp(),
        });
        return [.. summaries.OrderBy(summary => summary.Directory, StringComparer.Ordinal)];
    }

    /// <summary>Whether the row has a certificate, and belongs to another ACME directory.</summary>
    internal static bool IsFormer(HostCertificate row, IngressConfig config) =>
        row is { Directory.Length: > 0, NotAfter: not null }
        && config.Spec.Acme is { } acme
        && row.Directory != acme.Directory;

    // A row without a renewal time was waiting for its directory's first certificate, and still has an earlier one.
    private static string IssuerOf(HostCertificate row) => row.RenewAt is null ? "" : row.Directory;
}
