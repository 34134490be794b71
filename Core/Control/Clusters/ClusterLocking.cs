using Google.Protobuf;
using SwarmOrleans.Contracts;
using SwarmOrleans.Orchestration.Objects;

namespace SwarmOrleans.Control.Clusters;

/// <summary>The effect of changed cluster settings on the unlock key and the data key (MGR-8).</summary>
public static class ClusterLocking
{
    private const string Subsystem = "swarm-manager";

    /// <summary>The key that managers are locked with; null when they are not.</summary>
    public static UnlockKey? UnlockKeyOf(Cluster cluster)
    {
        return cluster.UnlockKeys.FirstOrDefault(k => k.Subsystem == Subsystem) is { } key ? new UnlockKey(key.Key.Span) : null;
    }

    /// <summary>An unlock key as the cluster object holds it: nothing for none.</summary>
    public static IReadOnlyList<EncryptionKey> Stored(UnlockKey? key) =>
        key is null ? [] : [new EncryptionKey { Subsystem = Subsystem, Key = ByteString.CopyFrom(key.Secret) }];

    /// <summary>Whether an update replaces or removes the unlock key.</summary>
    public static bool RetiresKey(ClusterSpec stored, ClusterSpec? next, KeyRotation? rotation) =>
        stored?.EncryptionConfig?.AutoLockManagers == true
        && (rotation?.ManagerUnlockKey == true || next?.EncryptionConfig?.AutoLockManagers != true);

    /// <summary>A manager learns of the change only once it runs, and until then needs the key that it has.</summary>
    /// <param name="nodes">With their states as managers.</param>
    public static IEnumerable<string> WarnOfRetiredKey(IEnumerable<Node> nodes) => nodes
        .Where(node => node.ManagerStatus?.Reachability == RaftMemberStatus.Types.Reachability.Unreachable)
        .Select(node => $"manager {node.DisplayName()} is locked or unreachable, and still needs the old unlock key; "
            + "keep that key until the manager is reachable again")
        .Order(StringComparer.Ordinal);

    /// <summary>
    /// Turning autolock on makes an unlock key, turning it off removes it. What lay open on the disks until then must open nothing afterwards: locking
    /// also asks for a new data key.
    /// </summary>
    /// <param name="cluster">The cluster with its new spec.</param>
    /// <param name="rotation">What is to be replaced.</param>
    internal static void Follow(Cluster cluster, KeyRotation? rotation)
    {
        var isLocked = UnlockKeyOf(cluster) is not null;
        if (cluster.Spec.EncryptionConfig?.AutoLockManagers != true)
        {
            cluster.UnlockKeys.Clear();
        }
        else if (!isLocked || rotation?.ManagerUnlockKey == true)
        {
            cluster.UnlockKeys.Clear();
            cluster.UnlockKeys.Add(Stored(UnlockKey.Create()));
        }

        if (rotation?.DataKey == true || (!isLocked && UnlockKeyOf(cluster) is not null))
        {
            (cluster.DataKeys ??= new DataKeys()).Rotate = true;
        }
    }
}
