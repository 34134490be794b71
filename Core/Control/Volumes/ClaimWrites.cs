using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Objects;
using SwarmOrleans.Orchestration.Objects;
using SwarmOrleans.Orchestration.Scheduling;
using SwarmOrleans.Orchestration.Volumes;
using SwarmOrleans.Store;
using Mark = SwarmOrleans.Contracts.VolumeCopy.Types.Mark;

namespace SwarmOrleans.Control.Volumes;

/// <summary>The store writes that placements, rejections and upgrades make to claims.</summary>
public static class ClaimWrites
{
    /// <summary>Adds a placement's claims to its transaction, and makes it conflict with operations on the volumes (VOL-1, VOL-5).</summary>
    /// <returns>False if the decision assumed other claims than the view has.</returns>
    public static bool AddPlacement(StoreTransaction transaction, PlacementDecision decision, StoreView view)
    {
        if (decision.Node is not { } node || !LocalMounts.Any(decision.Task.Spec))
        {
            return decision.VolumeClaims.Count == 0;
        }

        foreach (var volume in LocalMounts.SourcesOf(new SwarmTask(decision.Task) { NodeId = node.Id }, node))
        {
            transaction.RequireUnlocked(node.Id, volume);
        }

        return decision.VolumeClaims.All(change => Add(transaction, change, view));
    }

    /// <summary>Claims for tasks that got their node without one, as under an earlier release.</summary>
    public static IEnumerable<VolumeClaim> Missing(StoreView view)
    {
        // The most recent task that has run knows best where the data is.
        return view.All<Service>().Where(s => LocalMounts.Any(s.Spec?.Task) && !s.IsPerNode()).SelectMany(s => view.Tasks.OfService(s.Id))
            .Where(t => t.IsWanted() && t.IsOnNode() && !t.IsCanary()).OrderByDescending(t => t.Observed()).ThenByDescending(t => t.StateTime()).ThenBy(t => t.Id, StringComparer.Ordinal)
            .Select(t => VolumeDemand.Of(t, view.Cluster)).SelectMany(demand => demand.Volumes.Select(v => demand.ClaimOn(demand.Task.NodeId, v.Name, v.Role)))
            .Where(c => view.Find<VolumeClaim>(c.Id) is null && view.LocalVolumes.Copy(c.NodeId, c.Volume)?.Mark != Mark.Remote).DistinctBy(c => c.Id);
    }

    /// <summary>Takes back the claims made for a task that its agent rejected. It wrote nothing, and its node may lack the image or the bind path.</summary>
    public static StoreTransaction Revert(StoreView view, SwarmTask rejected)
    {
        var (transaction, demand) = (new StoreTransaction(), VolumeDemand.Of(rejected, view.Cluster));
        foreach (var claim in demand.Volumes.Select(v => view.Find<VolumeClaim>(demand.ClaimId(v.Name))).OfType<VolumeClaim>().Where(c => c.TaskId == rejected.Id))
        {
            if (claim.PreviousNodeId.Length == 0)
            {
                transaction.Remove(claim);
            }
            else
            {
                transaction.Update(claim.SwitchedTo(claim.PreviousNodeId));
                ClearStale(transaction, view, claim.PreviousNodeId, claim.Volume);
            }
        }

        return transaction;
    }

    internal static VolumeClaim SwitchedTo(this VolumeClaim claim, string nodeId) => new(claim) { NodeId = nodeId, TaskId = "", PreviousNodeId = "", Warning = "" };

    internal static StoreTransaction RequireUnlocked(this StoreTransaction transaction, string nodeId, string volume) =>
        transaction.RequireKeyFree(ObjectKind.VolumeOperation, StoreKeys.VolumeLock(nodeId, volume));

    /// <summary>Removed nodes have no copies. A bind path is only either stale or not.</summary>
    internal static StoreTransaction SetMark(
        this StoreTransaction transaction, StoreView view, string nodeId, string volume, Mark mark,
        string reason = "", CopyIdentity? installed = null)
    {
        var stored = view.LocalVolumes.Copy(nodeId, volume);
        var isBind = LocalMounts.IsBind(volume);
        if (isBind && stored is null && mark != Mark.Stale)
        {
            return transaction;
        }

        var copy = stored?.Clone() ?? CopySources.Blank(nodeId, volume);
        copy.Mark = isBind && mark != Mark.Stale ? Mark.Bound : mark;
        copy.Reason = reason;
        copy.StaleSince = mark == Mark.Stale ? stored?.StaleTime() : null;
        if (mark == Mark.Chosen)
        {
            copy.Identity = installed ?? copy.Identity;
            copy.Expected = copy.Identity;
            copy.IsMissing = false;
            copy.Warning = "";
            copy.WarnedTaskId = "";
            copy.IsUnwritten &= installed is null;
            copy.CreatesSource |= copy.IsReplaced() && copy.Source.IsMissing;
            copy.ExpectedSource = null;
            CopySources.Accept(copy);
        }

        if (mark is Mark.Chosen or Mark.Stale)
        {
            // If one backup was restored twice, the copy can have versions that the store has not reached again.
            var seen = copy.Identity is { } identity ? Math.Max(identity.CurrentAt(), identity.SupersededVersion) : 0;
            copy.SettledVersion = Math.Max(view.Version + 1, seen);
        }

        return view.Find<Node>(nodeId) is null || copy.Equals(stored) ? transaction
            : stored is null ? transaction.Create(copy)
            : transaction.Update(copy);
    }

    private static bool Add(StoreTransaction transaction, ClaimChange change, StoreView view)
    {
        var (claim, stored) = (change.New, view.Find<VolumeClaim>(change.New.Id));
        if (stored?.NodeId != change.Old?.NodeId)
        {
            return false;
        }

        _ = stored is null ? transaction.Create(claim)
            : ReferenceEquals(change.Old, claim) ? transaction.RequireUnchanged(stored)
            : transaction.RequireUnlocked(stored.NodeId, claim.Volume).Update(new VolumeClaim(claim) { Meta = stored.Meta });
        if (change.IsNewNode && claim.Role != VolumeClaim.Types.Role.Unpinned)
        {
            ClearStale(transaction, view, claim.NodeId, claim.Volume);

            // A bind path may be on a file system that the nodes share.
            var leavesCopy = claim.Warning.Length > 0 && !LocalMounts.IsBind(claim.Volume);
            if (stored is not null && leavesCopy
                && change.RemainingWriters.All(name => view.FindByName<Service>(name) is null))
            {
                transaction.SetMark(view, stored.NodeId, claim.Volume, Mark.Stale, $"left behind when {claim.Service} moved to {view.NodeName(claim.NodeId)}");
            }
        }

        return true;
    }

    private static void ClearStale(StoreTransaction transaction, StoreView view, string nodeId, string volume)
    {
        if (view.LocalVolumes.Copy(nodeId, volume)?.Mark == Mark.Stale)
        {
            transaction.SetMark(view, nodeId, volume, Mark.Found);
        }
    }
}
