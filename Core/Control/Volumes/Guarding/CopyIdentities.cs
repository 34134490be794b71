using Google.Protobuf.WellKnownTypes;
using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Objects;
using SwarmOrleans.Store;

namespace SwarmOrleans.Control.Volumes;

/// <summary>How the identity of a volume's copy begins and advances (VOL-11). Pure.</summary>
public static class CopyIdentities
{
    private const int MaxAncestors = 32;

    /// <summary>The identity of the copy that a move or restore installs; null if its target keeps none.</summary>
    public static CopyIdentity? InstalledBy(StoreView view, VolumeOperation operation, string volume)
    {
        var target = view.Find<Node>(operation.TargetNodeId);
        if (operation.StartVersion == 0 || !target.RunsSwarmd())
        {
            return null;
        }

        var present = view.LocalVolumes.Copy(operation.TargetNodeId, volume);
        if (present?.Identity?.Id == operation.Id)
        {
            return present.Identity;
        }

        var identity = First(view, operation.Id);
        identity.InstalledVersion = operation.StartVersion;
        var replaced = view.LocalVolumes.Copy(operation.SourceNodeId, volume) ?? present;
        if ((replaced?.Expected ?? replaced?.Identity) is { } parent)
        {
            identity.Generation = parent.Generation + 1;
            identity.Lineage = parent.Ancestors.Count < MaxAncestors ? parent.Lineage : LineageOf(parent);
            identity.Ancestors.AddRange(parent.Ancestors.TakeLast(MaxAncestors - 1));
            identity.Ancestors.Add(new CopyIdentity.Types.Ancestor { Id = parent.Id, Generation = parent.Generation });
        }

        return identity;
    }

    /// <summary>The mark that a move leaves on its source; null if the source has no identity.</summary>
    public static CopyIdentity? SupersededBy(StoreView view, VolumeOperation move, string volume)
    {
        if (move.StartVersion == 0 || view.LocalVolumes.Copy(move.SourceNodeId, volume)?.Identity is not { } source)
        {
            return null;
        }

        return new CopyIdentity { Id = source.Id, SupersededVersion = move.StartVersion };
    }

    /// <summary>What the backups of a copy and of its descendants have in common; empty without an identity.</summary>
    internal static string LineageOf(CopyIdentity? identity) => identity switch
    {
        null => "",
        { Lineage.Length: > 0 } => identity.Lineage,
        _ => identity.Ancestors.FirstOrDefault()?.Id ?? identity.Id,
    };

    internal static CopyIdentity First(StoreView view, string id) =>
        new() { Id = id, Generation = 1, ClusterId = view.Cluster?.Id ?? "" };

    /// <summary>A copy that can be changed, without the versions of another cluster.</summary>
    internal static CopyIdentity InCluster(StoreView view, CopyIdentity identity)
    {
        if (identity.ClusterId == view.Cluster?.Id)
        {
            return identity.Clone();
        }

        var adopted = First(view, identity.Id);
        adopted.Generation = identity.Generation;
        adopted.Lineage = identity.Lineage;
        adopted.Ancestors.AddRange(identity.Ancestors);
        return adopted;
    }

    /// <summary>Whether what a node has is the expected data, a later generation of it, or a restore over it.</summary>
    internal static bool Continues(CopyIdentity? expected, CopyIdentity? found)
    {
        if (expected is null || found is null)
        {
            return expected is null;
        }

        if (found.Id == expected.Id)
        {
            return found.Generation >= expected.Generation;
        }

        return found.ClusterId == expected.ClusterId && found.InstalledVersion > expected.InstalledVersion;
    }

    /// <summary>Whether a copy was made from the other one, and no task has written to that one since.</summary>
    internal static bool DescendsFrom(this CopyIdentity copy, CopyIdentity other) =>
        copy.Ancestors.Any(ancestor => ancestor.Id == other.Id && ancestor.Generation >= other.Generation);

    /// <summary>The version of the last event that made the copy the current one.</summary>
    internal static ulong CurrentAt(this CopyIdentity identity) =>
        Math.Max(identity.InstalledVersion, identity.WriterVersion);

    /// <summary>When a copy stopped being the current one; null unless it is stale.</summary>
    internal static Timestamp? StaleTime(this VolumeCopy copy) =>
        copy.Mark == VolumeCopy.Types.Mark.Stale ? copy.StaleSince ?? copy.Meta?.UpdatedAt : null;

    /// <summary>A row after its node has looked at the volume. A claimed copy keeps what is expected of it.</summary>
    internal static VolumeCopy After(VolumeCopy stored, ObservedCopy observed, bool isClaimed)
    {
        var copy = stored.Clone();
        copy.IsMissing = observed.Presence == ObservedCopy.Types.Presence.Missing;
        if (observed.Presence == ObservedCopy.Types.Presence.Inaccessible)
        {
            copy.Identity = copy.Expected;
            return copy;
        }

        if (copy.IsMissing)
        {
            // The next volume of that name may have other options.
            copy.Source = null;
        }

        copy.Identity = observed.Identity;
        if (!isClaimed || Continues(copy.Expected, copy.Identity))
        {
            copy.Expected = copy.Identity;
            copy.IsUnwritten = observed.IsUnwritten;
        }

        return copy;
    }

    /// <summary>The claims that tie an existing service to a node's volumes.</summary>
    internal static IEnumerable<VolumeClaim> LiveClaimsOn(this StoreView view, string nodeId) =>
        view.LocalVolumes.ClaimsOn(nodeId).Where(view.IsLive);

    internal static bool IsLive(this StoreView view, VolumeClaim claim) =>
        claim.Role != VolumeClaim.Types.Role.Unpinned && view.FindByName<Service>(claim.Service) is not null;
}
