using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Calls;
using SwarmOrleans.Store;
using Mark = SwarmOrleans.Contracts.VolumeCopy.Types.Mark;
using Presence = SwarmOrleans.Contracts.ObservedCopy.Types.Presence;

namespace SwarmOrleans.Control.Volumes;

/// <summary>What an agent's report of its volumes changes in the store, and on its node. Pure.</summary>
internal static class InventoryWrites
{
    private const int MaxIdentityBytes = 8 << 10;

    /// <exception cref="UseCaseException">No manager can have made it.</exception>
    public static void RequireValid(CopyIdentity? identity)
    {
        if (identity is not null && (identity.Id.Length == 0 || identity.CalculateSize() > MaxIdentityBytes))
        {
            throw UseCaseException.Invalid($"identity: must have an id, and at most {MaxIdentityBytes >> 10} KiB");
        }
    }

    /// <summary>Makes a node's copies match its report.</summary>
    public static StoreTransaction Of(StoreView view, string nodeId, VolumeInventory inventory)
    {
        var transaction = new StoreTransaction();
        var remote = inventory.Remote.ToHashSet();
        var present = inventory.Local.Concat(remote).Where(LocalMounts.IsVolumeName).ToHashSet();
        var users = new DataUsers(view, nodeId);
        var unwritten = inventory.Unwritten.Except(inventory.Options.Keys).ToHashSet();
        var claimed = view.LocalVolumes.ClaimsOn(nodeId)
            .Where(claim => view.IsLive(claim) || users.Remember(claim))
            .Select(claim => claim.Volume)
            .ToHashSet();
        foreach (var name in present)
        {
            var observed = new ObservedCopy
            {
                Volume = name,
                Presence = inventory.HasIdentities && !remote.Contains(name) ? Presence.Present : Presence.Inaccessible,
                Identity = inventory.Identities.GetValueOrDefault(name),
                IsUnwritten = unwritten.Contains(name),
            };
            var stored = view.LocalVolumes.Copy(nodeId, name);
            var copy = Present(stored, nodeId, observed, remote.Contains(name), claimed.Contains(name));
            if (claimed.Contains(name) && stored?.Expected?.Id != copy.Expected?.Id && MoveSwaps.IsUndone(view, copy))
            {
                // The report is from before the swap back.
                copy.Expected = stored?.Expected;
            }

            AddSource(view, copy, inventory);
            ExpectedSources.Report(view, users, copy, inventory);
            if (stored is null)
            {
                transaction.Create(copy);
            }
            else if (!copy.Equals(stored))
            {
                copy.StaleSince = copy.StaleTime();
                transaction.Update(copy);
            }
        }

        BoundCopies.Write(transaction, view, nodeId, inventory, users);

        // An operation marks a copy before the agent creates it.
        present.UnionWith(
            view.LocalVolumes.ActiveOperations.Where(o => o.TargetNodeId == nodeId).SelectMany(o => o.Volumes));
        foreach (var copy in NamedOn(view, nodeId).Where(c => !present.Contains(c.Volume)))
        {
            if (copy.Expected is null || !claimed.Contains(copy.Volume))
            {
                transaction.Remove(copy);
            }
            else if (!copy.IsMissing)
            {
                transaction.Update(new VolumeCopy(copy) { IsMissing = true, Identity = null, Source = null });
            }
        }

        foreach (var claim in view.LocalVolumes.ClaimsOn(nodeId))
        {
            // Without its service and its data, a claim protects nothing, unless its stack remembers both.
            var isGone = !present.Contains(claim.Volume) && !LocalMounts.IsBind(claim.Volume);
            var isForgotten = isGone && view.FindByName<Service>(claim.Service) is null && !users.Remember(claim);
            if (remote.Contains(claim.Volume) || isForgotten)
            {
                transaction.Remove(claim);
            }
        }

        var census = view.Cluster?.VolumeCensus ?? 0;
        if (census > 0 && view.Find<NodeSession>(nodeId) is { } session && session.VolumeCensus != census)
        {
            transaction.Update(new NodeSession(session) { VolumeCensus = census });
        }

        return transaction;
    }

    /// <summary>
    /// First identities for claimed volumes, as after an upgrade, and marks for the copies that are stale.
    /// </summary>
    public static IEnumerable<IdentityUpdate> UpdatesFor(StoreView view, string nodeId)
    {
        var claims = view.LocalVolumes.ClaimsOn(nodeId)
            .Where(claim => claim.Role != VolumeClaim.Types.Role.Unpinned)
            .ToLookup(claim => claim.Volume);
        var busy = view.LocalVolumes.ActiveOperations.SelectMany(operation => operation.Volumes).ToHashSet();
        busy.UnionWith(MoveSwaps.Unreverted(view, nodeId).SelectMany(move => move.Volumes));
        foreach (var copy in NamedOn(view, nodeId))
        {
            if (copy.Mark == Mark.Remote || copy.IsMissing || busy.Contains(copy.Volume))
            {
                continue;
            }

            if (copy is { Identity: null, Expected: null } && claims.Contains(copy.Volume))
            {
                var first = CopyIdentities.First(view, $"{nodeId}-{view.Version}");
                yield return new IdentityUpdate { Volume = copy.Volume, Next = first };
            }
            else if (NeedsMark(view, copy))
            {
                var marked = new CopyIdentity(copy.Identity) { SupersededVersion = copy.SettledVersion };
                yield return new IdentityUpdate { Volume = copy.Volume, Previous = copy.Identity, Next = marked };
            }
        }
    }

    // After a restore, a copy that the backup calls stale may have become the current one.
    private static bool NeedsMark(StoreView view, VolumeCopy copy)
    {
        return copy is { Mark: Mark.Stale, SettledVersion: > 0, Identity: { SupersededVersion: 0 } identity }
            && identity.ClusterId == view.Cluster?.Id
            && identity.CurrentAt() <= copy.SettledVersion;
    }

    private static IEnumerable<VolumeCopy> NamedOn(StoreView view, string nodeId) =>
        view.LocalVolumes.CopiesOn(nodeId).Where(copy => !LocalMounts.IsBind(copy.Volume));

    private static void AddSource(StoreView view, VolumeCopy copy, VolumeInventory inventory)
    {
        if (inventory.HasOptions)
        {
            var options = OptionWarnings.Shorten(inventory.Options.GetValueOrDefault(copy.Volume, ""));
            if (copy.HasOptions && copy.Options != options)
            {
                copy.Source = null;
            }

            copy.Options = options;
        }

        CopySources.Observe(view, copy, inventory.Sources.GetValueOrDefault(copy.Volume));
    }

    private static VolumeCopy Present(
        VolumeCopy? stored, string nodeId, ObservedCopy observed, bool isRemote, bool isClaimed)
    {
        var isNew = stored is null || (stored.Mark == Mark.Remote) != isRemote;
        var blank = new VolumeCopy
        {
            Id = VolumeCopy.IdOf(nodeId, observed.Volume),
            Meta = stored?.Meta,
            NodeId = nodeId,
            Volume = observed.Volume,
            Mark = isRemote ? Mark.Remote : Mark.Found,
        };
        return CopyIdentities.After(isNew ? blank : stored!, observed, isClaimed);
    }
}
