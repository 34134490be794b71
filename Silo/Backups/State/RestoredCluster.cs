using System.Net;
using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Clusters;
using SwarmOrleans.Raft;
using SwarmOrleans.Security;
using SwarmOrleans.Store;

namespace SwarmOrleans.Silo.Restoring;

/// <summary>
/// Replaces a manager's empty cluster with a backup. The new state is staged next to the current one; the next start moves it into place and runs as the restored
/// cluster's only manager.
/// </summary>
public static class RestoredCluster
{
    /// <summary>Where the new state is staged, within the state directory.</summary>
    public const string Folder = "restored";

    private static readonly string[] Pieces = ["certificates", "raft"];

    /// <summary>Takes over what was staged, as the first thing at a start.</summary>
    /// <returns>True until the manager has entered the restored cluster (<see cref="Forget"/>).</returns>
    public static bool Adopt(string stateDirectory)
    {
        var staged = StagedIn(stateDirectory);
        if (!Directory.Exists(staged))
        {
            return false;
        }

        foreach (var piece in Pieces.Where(p => Directory.Exists(Path.Combine(staged, p))))
        {
            var own = Path.Combine(stateDirectory, piece);
            if (Directory.Exists(own))
            {
                Directory.Delete(own, recursive: true);
            }

            Directory.Move(Path.Combine(staged, piece), own);
        }

        return true;
    }

    /// <summary>The manager has entered the cluster: the next start is an ordinary one.</summary>
    internal static void Forget(string stateDirectory)
    {
        if (Directory.Exists(StagedIn(stateDirectory)))
        {
            Directory.Delete(StagedIn(stateDirectory), recursive: true);
        }
    }

    /// <summary>What keeps a cluster from being replaced; null when it is empty.</summary>
    internal static string? Occupant(StoreView view) =>
        view.Count<Manager>() > 1 || view.Count<Node>() > 1 ? "other nodes have joined it"
        : view.Count<Service>() + view.Count<SwarmTask>() > 0 ? "it has services or tasks"
        : view.Count<Secret>() + view.Count<Config>() + view.Count<Volume>() + view.Count<Resource>() > 0 ? "it has secrets, configs, volumes or resources"
        : null;

    /// <summary>Makes the restored manager's files: an identity from the old root CA, so that old nodes trust it, and a log that begins with the old state.</summary>
    /// <exception cref="InvalidDataException">The backup has no cluster or no key of its root CA.</exception>
    internal static Task StageAsync(
        ManagerOptions options, SwarmStore restored, CancellationToken cancellationToken) =>
        StageAsync(
            options.State.Path,
            options.AdvertiseRemoteApi,
            restored,
            options.Security.Current.Self.NodeId,
            options.TimeProvider.GetUtcNow(),
            cancellationToken);

    /// <summary>Stages a state, and an identity from its root CA for its only manager.</summary>
    /// <exception cref="InvalidDataException">The state has no cluster or no key of its root CA.</exception>
    public static async Task StageAsync(
        string stateDirectory,
        IPEndPoint address,
        SwarmStore restored,
        string nodeId,
        DateTimeOffset now,
        CancellationToken cancellationToken)
    {
        if (restored.Current.Cluster is not { RootCa.CaKey.IsEmpty: false } cluster)
        {
            throw new InvalidDataException("the backup has no root CA key, so the cluster's nodes would not trust this manager");
        }

        using var root = RootCa.FromPem(cluster.RootCa.CaCert.ToByteArray(), cluster.RootCa.CaKey.ToByteArray());
        var request = CertificateSigningRequest.Create();
        var validity = cluster.Spec.CaConfig?.NodeCertExpiry?.ToTimeSpan() ?? RootCa.DefaultNodeValidity;
        var certificate = root.Issue(request.CsrPem, nodeId, NodeRole.Manager, cluster.Id, validity, now);
        await StageAsync(stateDirectory, address, restored, certificate, request.KeyPem, cancellationToken);
    }

    /// <summary>Stages a state and the identity of its only manager, for the next start in <paramref name="stateDirectory"/>.</summary>
    public static async Task StageAsync(
        string stateDirectory, IPEndPoint address, SwarmStore restored, byte[] certificatePem, string keyPem, CancellationToken cancellationToken)
    {
        var (cluster, part) = (restored.Current.Cluster!, StagedIn(stateDirectory) + ".part");
        if (Directory.Exists(part))
        {
            Directory.Delete(part, recursive: true);
        }

        using (var state = StateDirectory.Open(part))
        {
            state.Seal(ClusterLocking.UnlockKeyOf(cluster), cluster.Meta.Version.Index);
            state.SaveIdentity(certificatePem, keyPem, cluster.RootCa.CaCert.ToByteArray());
            state.SaveKeyring(restored.Keyring.Keys, restored.Keyring.CurrentId);
            await SeededLog.CreateAsync(state.RaftDirectory, address, restored.Capture(), cancellationToken);
        }

        Directory.Move(part, StagedIn(stateDirectory));
        DurableFile.FlushDirectory(stateDirectory);
    }

    private static string StagedIn(string stateDirectory) => Path.Combine(stateDirectory, Folder);
}
