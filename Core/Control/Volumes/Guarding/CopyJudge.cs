using System.Globalization;
using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Objects;
using SwarmOrleans.Store;

namespace SwarmOrleans.Control.Volumes;

/// <summary>
/// Compares claimed copies with what is expected of them, and with the other copies (VOL-11, VOL-12). Pure.
/// </summary>
public sealed class CopyJudge(StoreView view)
{
    private readonly Dictionary<string, List<VolumeCopy>> _candidates = [];

    /// <summary>The fault of the copy that a claim is on, by its node's last report; null if it has none.</summary>
    public CopyFault? FaultOf(VolumeClaim claim)
    {
        return view.LocalVolumes.Copy(claim.NodeId, claim.Volume) is { } copy ? FaultOf(claim, copy) : null;
    }

    internal CopyFault? FaultOf(VolumeClaim claim, VolumeCopy copy) =>
        DisputeOf(claim, copy) ?? CopySources.FaultOf(view, copy) ?? MismatchOf(copy);

    /// <summary>The copies that were the current one after the last version that the store has of this claim.</summary>
    internal List<VolumeCopy> RivalsOf(VolumeClaim claim, VolumeCopy copy)
    {
        var own = OwnIdentity(copy);
        return CandidatesOf(copy.Volume).FindAll(other => other.NodeId != copy.NodeId && IsRival(other, claim, own));
    }

    private CopyFault? DisputeOf(VolumeClaim claim, VolumeCopy copy)
    {
        // The claim of a read-only bind is not stored, and nothing moves its source.
        if (claim.Meta?.Version is null)
        {
            return null;
        }

        var own = OwnIdentity(copy);
        var rivals = RivalsOf(claim, copy);
        var isSuperseded = own?.SupersededVersion > Math.Max(claim.Meta.Version.Index, copy.SettledVersion);
        if (rivals.Count == 0 && !isSuperseded)
        {
            return null;
        }

        var title = TitleOf(copy);
        if (own is not null && rivals.Find(rival => Wins(rival, own, rivals)) is { } winner)
        {
            var name = view.NodeName(winner.NodeId);
            return new CopyFault(
                $"{title} was superseded by the copy on {name} after the restored cluster backup was taken",
                $"if the claims do not follow by themselves, run \"swarmctl volume claim {copy.Volume} --node {name}\"")
            {
                IsDisputed = true,
                WinnerNodeId = winner.NodeId,
            };
        }

        var names = string.Join(
            ", ", rivals.Select(rival => view.NodeName(rival.NodeId)).Order(StringComparer.Ordinal));
        var problem = rivals.Count == 0
            ? $"{title} was superseded after the restored cluster backup was taken, by a copy that no node has reported"
            : $"{title} may be outdated: the copy on {names} was used after the restored cluster backup was taken";
        return new CopyFault(problem, $"choose a copy with \"swarmctl volume claim {copy.Volume} --node NODE\"")
        {
            IsDisputed = true,
        };
    }

    private CopyFault? MismatchOf(VolumeCopy copy)
    {
        if (CopyIdentities.Continues(copy.Expected, copy.Identity))
        {
            return null;
        }

        var node = view.NodeName(copy.NodeId);
        var restore = ExpectedSources.RestoreOf(copy.Volume, node);
        if (copy.IsMissing)
        {
            var hasOthers = view.LocalVolumes.CopiesOf(copy.Volume).Any(other => other.NodeId != copy.NodeId);
            return new CopyFault(
                $"{TitleOf(copy)} is missing",
                $"mount its disk and restart the engine, {restore}, "
                + $"use another copy with \"swarmctl volume claim {copy.Volume} --node NODE\", "
                + $"or start empty with \"swarmctl volume release {copy.Volume} --node {node}\""
                + (hasOthers ? ", after which the task may also start on another node's copy" : ""));
        }

        var problem = $"{TitleOf(copy)} was recreated, and is missing the data that it had";
        if (copy.Identity?.Id == copy.Expected.Id)
        {
            var generations = string.Create(
                CultureInfo.InvariantCulture, $"generation {copy.Identity.Generation}, not {copy.Expected.Generation}");
            problem = $"{TitleOf(copy)} is an older copy: {generations}";
        }

        return new CopyFault(
            problem,
            $"{restore}, or accept it as it is with \"swarmctl volume claim {copy.Volume} --node {node}\"");
    }

    private bool IsRival(VolumeCopy other, VolumeClaim claim, CopyIdentity? own)
    {
        var identity = other.Identity;
        var known = Math.Max(other.SettledVersion, own?.CurrentAt() ?? 0);
        var wasWritten = view.Find<VolumeClaim>(identity.WriterClaimId) is { } writer
            && writer.NodeId == claim.NodeId
            && identity.WriterVersion > Math.Max(known, writer.Meta.Version.Index);
        var wasInstalled = identity.Ancestors.Any(ancestor => ancestor.Id == own?.Id)
            && identity.InstalledVersion > Math.Max(known, claim.Meta.Version.Index);
        return wasWritten || wasInstalled;
    }

    private static bool Wins(VolumeCopy rival, CopyIdentity own, List<VolumeCopy> rivals)
    {
        return rival.Identity.SupersededVersion == 0
            && rival.Identity.DescendsFrom(own)
            && rivals.TrueForAll(other => other == rival || rival.Identity.DescendsFrom(other.Identity));
    }

    // Most copies were never moved and are where their writer's claim is, so thousands of replicas have no candidates.
    private List<VolumeCopy> CandidatesOf(string volume)
    {
        if (!_candidates.TryGetValue(volume, out var candidates))
        {
            candidates = [.. view.LocalVolumes.CopiesOf(volume).Where(IsCandidate)];
            _candidates.Add(volume, candidates);
        }

        return candidates;
    }

    private bool IsCandidate(VolumeCopy copy)
    {
        if (copy.Identity is not { } identity || identity.ClusterId != view.Cluster?.Id)
        {
            return false;
        }

        return identity.Ancestors.Count > 0 || view.Find<VolumeClaim>(identity.WriterClaimId)?.NodeId != copy.NodeId;
    }

    // A source that was deleted after its move is still known by what is expected of it.
    private CopyIdentity? OwnIdentity(VolumeCopy copy) =>
        (copy.Identity ?? copy.Expected) is { } identity ? CopyIdentities.InCluster(view, identity) : null;

    private string TitleOf(VolumeCopy copy) => $"volume {copy.Volume} on {view.NodeName(copy.NodeId)}";
}
