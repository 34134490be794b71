using Google.Protobuf;
using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Access;
using SwarmOrleans.Control.Calls;
using SwarmOrleans.Control.Objects;
using SwarmOrleans.Control.Takeover;
using SwarmOrleans.Orchestration.Clusters;
using SwarmOrleans.Security;
using SwarmOrleans.Store;

namespace SwarmOrleans.Control.Clusters;

/// <summary>Use cases of the cluster's settings. Keys never leave (API-30).</summary>
public sealed class Clusters(ISwarmStore store, TimeProvider time, IExternalSigner? external = null)
{
    private const string DefaultPool = "10.0.0.0/8";
    private const uint DefaultSubnetSize = 24;
    private const uint DefaultVxlanPort = 4789;

    private readonly ClusterAuthority _authority = new(external, time);

    /// <summary>The cluster with that id.</summary>
    /// <exception cref="UseCaseException">It does not exist.</exception>
    public async Task<Cluster> GetAsync(string id, CancellationToken cancellationToken)
    {
        var view = await store.ViewAsync(cancellationToken);
        return Shown(view, Find(view, id));
    }

    /// <summary>The clusters that match: there is one, named default.</summary>
    public async Task<IReadOnlyList<Cluster>> ListAsync(ListClustersRequest.Types.Filters? filters, CancellationToken cancellationToken)
    {
        var view = await store.ViewAsync(cancellationToken);
        var filter = new ListFilter();
        if (filters is not null)
        {
            filter.Names(filters.Names).NamePrefixes(filters.NamePrefixes).IdPrefixes(filters.IdPrefixes)
                .Labels(filters.Labels, c => ((Cluster)c).Spec.Annotations?.Labels);
        }

        return [.. view.All<Cluster>().Where(filter.Matches).Select(c => Shown(view, c))];
    }

    /// <summary>Replaces the settings and rotates join tokens.</summary>
    /// <exception cref="UseCaseException">A field is invalid, or the cluster has changed since <paramref name="version"/>.</exception>
    public async Task<Cluster> UpdateAsync(
        string id, ObjectVersion? version, ClusterSpec? spec, KeyRotation? rotation, CancellationToken cancellationToken)
    {
        if (id.Length == 0 || version is null)
        {
            throw UseCaseException.Invalid("cluster_id and cluster_version are required");
        }

        ClusterSpecValidator.Validate(spec);
        var next = Find(await store.ViewAsync(cancellationToken), id).Clone();
        if (spec!.Telemetry is { } telemetry && !telemetry.Equals(next.Spec.Telemetry))
        {
            TelemetryTargets.Require(store.Current, telemetry);
        }

        var before = next.Spec.CaConfig;
        CertificateBlacklist.DropExpired(next, time.GetUtcNow());
        next.Meta.Version = version;
        next.Spec = spec;
        if (spec.CaConfig is { } authority && !authority.Equals(before))
        {
            next.RootCa = await _authority.NextAsync(next.RootCa, authority, cancellationToken);
            (authority.SigningCaCert, authority.SigningCaKey) = (ByteString.Empty, ByteString.Empty);
        }

        var root = next.RootCa.CaCert.ToByteArray();
        if (rotation?.WorkerJoinToken == true)
        {
            next.RootCa.JoinTokens.Worker = JoinToken.Create(root);
        }

        if (rotation?.ManagerJoinToken == true)
        {
            next.RootCa.JoinTokens.Manager = JoinToken.Create(root);
        }

        ClusterLocking.Follow(next, rotation);
        var written = await store.OrThrowAsync(new StoreTransaction().Update(next), cancellationToken);
        return Redact(store.Written(next, written));
    }

    /// <summary>Stores the next state of the move from member engines to agents.</summary>
    /// <exception cref="UseCaseException">An engine has no agent on its machine, or a service would move back.</exception>
    public async Task<Cluster> ConvertAsync(string id, Conversion next, CancellationToken cancellationToken)
    {
        await store.DecideAsync(await store.ViewAsync(cancellationToken), view => Conversions.Step(view, Find(view, id), next), cancellationToken);
        return Redact(Find(store.Current, id));
    }

    /// <summary>The cluster without its keys, and with what the address settings mean that it does not give.</summary>
    internal static Cluster Redact(Cluster cluster)
    {
        var shown = cluster.Clone();
        if (shown.RootCa is { } root)
        {
            root.CaKey = ByteString.Empty;
            if (root.RootRotation is { } rotation)
            {
                rotation.CaKey = ByteString.Empty;
            }
        }

        if (shown.Spec?.CaConfig is { } authority)
        {
            authority.SigningCaKey = ByteString.Empty;
            authority.SigningCaCert = ByteString.Empty;
        }

        if (shown.DefaultAddressPool.Count == 0)
        {
            shown.DefaultAddressPool.Add(DefaultPool);
        }

        shown.SubnetSize = shown.SubnetSize == 0 ? DefaultSubnetSize : shown.SubnetSize;
        shown.VXLANUDPPort = shown.VXLANUDPPort == 0 ? DefaultVxlanPort : shown.VXLANUDPPort;
        shown.Fips = false;

        shown.Logins = null;
        shown.StackGrants.Clear();
        shown.LogDeletions.Clear();
        shown.TagCheck = null;
        shown.FormerNodes.Clear();
        shown.UnlockKeys.Clear();
        shown.NetworkBootstrapKeys.Clear();
        shown.ConsoleAccess = null;
        return shown;
    }

    private static Cluster Shown(StoreView view, Cluster cluster)
    {
        var shown = Redact(cluster);
        if (shown.RootCa?.RootRotation is { } rotation && RootBundle.Read(rotation.CaCert.ToByteArray()) is [var root, ..])
        {
            var (subject, key) = (ByteString.CopyFrom(root.SubjectName.RawData), ByteString.CopyFrom(root.PublicKey.ExportSubjectPublicKeyInfo()));
            rotation.WaitsFor.AddRange(RootConvergence.Waiting(view.All<Node>(), subject, key).Select(n => n.Id));
        }

        return shown;
    }

    private static Cluster Find(StoreView view, string id) =>
        id.Length == 0 ? throw UseCaseException.Invalid("cluster_id is required") : view.Find<Cluster>(id) ?? throw UseCaseException.NotFound("cluster", id);
}
