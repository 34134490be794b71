using System.Security.Cryptography;
using Google.Protobuf.WellKnownTypes;
using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Calls;
using SwarmOrleans.Control.Networks;
using SwarmOrleans.Control.Objects;
using SwarmOrleans.Control.Specs;
using SwarmOrleans.Security;
using SwarmOrleans.Store;

namespace SwarmOrleans.Control.Routes;

/// <summary>Use cases of the ingress proxy's settings. Keys never leave.</summary>
public sealed class IngressSettings(ISwarmStore store, TimeProvider time)
{
    /// <summary>The settings, or their defaults.</summary>
    public async Task<IngressInfo> GetAsync(CancellationToken cancellationToken)
    {
        var view = await store.ViewAsync(cancellationToken);
        return InfoOf(view, view.IngressConfig);
    }

    /// <summary>Replaces the settings. The first call creates the local CA and the ACME account's key.</summary>
    /// <exception cref="UseCaseException">A field is invalid, or the settings have changed since <paramref name="version"/>.</exception>
    public Task<IngressInfo> UpdateAsync(IngressSpec spec, ulong version, CancellationToken cancellationToken) =>
        UpdateAsync(new UpdateIngressRequest { Spec = spec, SpecVersion = version }, cancellationToken);

    /// <summary>The same, with the key of an external account binding or a request to reissue.</summary>
    public async Task<IngressInfo> UpdateAsync(UpdateIngressRequest request, CancellationToken cancellationToken)
    {
        IngressSpecValidator.Validate(request);
        var spec = request.Spec;
        IngressConfig? next = null;
        await store.DecideAsync(await store.ViewAsync(cancellationToken), Decide, cancellationToken);
        return InfoOf(store.Current, next);

        StoreTransaction Decide(StoreView view)
        {
            next = view.IngressConfig?.Clone() ?? Create();
            if (next.SpecVersion++ != request.SpecVersion)
            {
                throw UseCaseException.Precondition("the ingress settings were changed concurrently; try again").Because(ErrorReason.VersionConflict);
            }

            if (MeshConflictOf(view, spec) is { } conflict)
            {
                throw UseCaseException.Precondition(conflict).Because(ErrorReason.InUse);
            }

            AcmeSettings.Apply(next, request, time.GetUtcNow());
            next.Spec = spec;
            next.SecretCertificates.Clear();
            next.SecretCertificates.AddRange(spec.CertificateSecrets.Select(name => CertificateIn(view, name)).DistinctBy(c => c.SecretId));
            ReplacedCertificates.Carry(view, next, request.WithdrawnCertificates, time.GetUtcNow());
            ApplyEdgeOptions(view, next, request.RotateLocalCa);
            var transaction = next.SecretCertificates.Aggregate(new StoreTransaction(), (t, c) => t.RequireExists<Secret>(c.SecretId));
            return view.IngressConfig is null ? transaction.Create(next) : transaction.Update(next);
        }
    }

    /// <summary>Moves the next attempt for a host's certificate to the earliest time that rate limits allow.</summary>
    /// <exception cref="UseCaseException">The host has no failed order.</exception>
    public async Task<RouteCertificate> RetryAsync(string host, CancellationToken cancellationToken)
    {
        await store.DecideAsync(
            await store.ViewAsync(cancellationToken),
            view => view.Find<HostCertificate>(host) is { RetryAt: not null } row
                ? new StoreTransaction().Update(new HostCertificate(row) { RetryAt = row.EarliestRetryAt })
                : throw UseCaseException.Precondition($"host {host} has no failed certificate order"),
            cancellationToken);
        return RouteQueries.CertificateOf(store.Current, host);
    }

    /// <summary>The routing mesh takes a port's traffic before the proxy sees it. Null if no service publishes one of the proxy's ports.</summary>
    public static string? MeshConflictOf(StoreView view, IngressSpec? spec) => ProxyPorts.Of(spec)
        .Select(port => PublishedPorts.HolderIn(view, "")(PortConfig.Types.PublishMode.Ingress, PortConfig.Types.Protocol.Tcp, port) is { } service
            ? $"the ingress proxy's port {port} is published by service {service.Spec.Annotations.Name}"
            : null).FirstOrDefault(e => e is not null);

    /// <summary>Null unless the settings name a default host that gets no certificate.</summary>
    internal static string? DefaultSniErrorOf(StoreView view, IngressConfig config)
    {
        var host = config.Spec.DefaultSni;
        var wildcard = RouteSyntax.WildcardOf(host);
        var isCovered = host.Length == 0
            || config.SecretCertificates.Any(certificate => certificate.Covers(host))
            || RouteQueries.All(view).Any(route => !route.PlainHttp && (route.Host == host || route.Host == wildcard));
        return isCovered ? null : $"{host} has neither an HTTPS route nor a certificate from --certificate";
    }

    private void ApplyEdgeOptions(StoreView view, IngressConfig next, bool rotatesLocalCa)
    {
        ConsoleSettings.RequireFreeHost(view, next.Spec);
        if (next.Spec.DefaultSni != view.IngressConfig?.Spec.DefaultSni && DefaultSniErrorOf(view, next) is { } error)
        {
            throw UseCaseException.Precondition($"default_sni: {error}");
        }

        if (rotatesLocalCa)
        {
            var ca = LocalCa.Create(time.GetUtcNow());
            next.LocalCaCertificate = ca.Certificate;
            next.LocalCaKey = ca.Key;
            next.LocalCaVersion++;
        }
    }

    private IngressInfo InfoOf(StoreView view, IngressConfig? config) => config is null
        ? new IngressInfo { Spec = new IngressSpec { HttpPort = 80, HttpsPort = 443 } }
        : new IngressInfo
        {
            Spec = config.Spec,
            SpecVersion = config.SpecVersion,
            LocalCaCertificate = config.LocalCaCertificate,
            Console = ConsoleSettings.StatusOf(view),
            ReplacedCertificates = { ReplacedCertificates.In(config) },
            FormerCertificates = { KeptCertificates.Summarize(view, config, time.GetUtcNow()) },
        };

    private IngressConfig Create()
    {
        var (ca, account) = (LocalCa.Create(time.GetUtcNow()), new AcmeKey(ServerCertificate.NewKey()));
        return new IngressConfig { Id = IngressConfig.RowId, LocalCaCertificate = ca.Certificate, LocalCaKey = ca.Key, AcmeKey = account.Pem, AcmeThumbprint = account.Thumbprint };
    }

    private SecretCertificate CertificateIn(StoreView view, string name)
    {
        var secret = view.FindByName<Secret>(name) ?? throw UseCaseException.NotFound("secret", name);
        if (ReplacedCertificates.ListedIn(view.IngressConfig).FirstOrDefault(c => c.SecretId == secret.Id) is { } known)
        {
            return known;
        }

        try
        {
            var pem = ServerCertificate.Normalize(secret.Spec.Data.Span);
            var certificate = ServerCertificate.Parse(pem, pem);
            return certificate.NotAfter > time.GetUtcNow()
                ? new SecretCertificate { SecretId = secret.Id, SecretName = name, Names = { certificate.Names }, NotAfter = certificate.NotAfter.ToTimestamp() }
                : throw UseCaseException.Invalid($"certificate_secrets: the certificate in secret {name} has expired");
        }
        catch (CryptographicException)
        {
            throw UseCaseException.Invalid($"certificate_secrets: secret {name} must hold a PEM certificate with DNS names, then its chain and its unencrypted private key");
        }
    }
}
