using System.Collections.Concurrent;
using System.Net.Security;
using System.Security.Cryptography.X509Certificates;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.Proxy;

/// <summary>The certificates by server name. Each is parsed at its first handshake. One caller at a time changes it; reads take no lock.</summary>
internal sealed class CertificateTable
{
    private readonly ConcurrentDictionary<string, Entry[]> _names = new(StringComparer.OrdinalIgnoreCase);
    private readonly Dictionary<string, Entry> _entries = [];

    public SslStreamCertificateContext? Find(string host) => Named(host).Concat(Named(RouteSyntax.WildcardOf(host))).MaxBy(e => e.Spec.Priority)?.Context.Value;

    /// <summary>New certificates are added before old ones go, so no handshake falls between them.</summary>
    public void Apply(IEnumerable<ProxyItem> items)
    {
        var replaced = new List<Entry>();
        foreach (var item in items)
        {
            if (_entries.Remove(item.Id, out var old))
            {
                replaced.Add(old);
            }

            if (item.Certificate is { } certificate)
            {
                var entry = _entries[item.Id] = new Entry(certificate);
                certificate.Names.ToList().ForEach(name => _names[name] = [entry, .. Named(name)]);
            }
        }

        foreach (var (entry, name) in replaced.SelectMany(e => e.Spec.Names.Select(name => (e, name))))
        {
            if ((_names[name] = Array.FindAll(Named(name), e => e != entry)).Length == 0)
            {
                _names.TryRemove(name, out _);
            }
        }
    }

    private static SslStreamCertificateContext Parse(string pem)
    {
        var all = new X509Certificate2Collection();
        all.ImportFromPem(pem);

        // .NET sends the path that it builds from the leaf, up to the first root. A root in the machine's trust store
        // or in the bundle would end that path before a cross-signed certificate, so it gets to see neither.
        X509Certificate2Collection intermediates = [.. all.Where(certificate => !IsRoot(certificate))];
        var leaf = X509Certificate2.CreateFromPem(pem, pem);

        // An empty list would mean the machine's trust store.
        var noRoots = SslCertificateTrust.CreateForX509Collection(new X509Certificate2Collection(leaf));
        return SslStreamCertificateContext.Create(leaf, intermediates, offline: true, noRoots);
    }

    // A CA that changes its key can certify the new one under the same name.
    private static bool IsRoot(X509Certificate2 certificate)
    {
        if (!certificate.SubjectName.RawData.AsSpan().SequenceEqual(certificate.IssuerName.RawData))
        {
            return false;
        }

        var own = certificate.Extensions.OfType<X509SubjectKeyIdentifierExtension>().FirstOrDefault();
        var issuer = certificate.Extensions.OfType<X509AuthorityKeyIdentifierExtension>().FirstOrDefault();
        if (own is null || issuer?.KeyIdentifier is not { } issuerKey)
        {
            return true;
        }

        return issuerKey.Span.SequenceEqual(own.SubjectKeyIdentifierBytes.Span);
    }

    private Entry[] Named(string name) => _names.TryGetValue(name, out var entries) ? entries : [];

    private sealed class Entry(ProxyCertificate spec)
    {
        public ProxyCertificate Spec { get; } = spec;

        public Lazy<SslStreamCertificateContext> Context { get; } = new(() => Parse(spec.Pem.ToStringUtf8()), LazyThreadSafetyMode.PublicationOnly);
    }
}
