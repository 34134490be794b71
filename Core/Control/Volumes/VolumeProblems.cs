using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Objects;
using SwarmOrleans.Control.Problems;
using SwarmOrleans.Store;
using Severity = SwarmOrleans.Contracts.Problem.Types.Severity;

namespace SwarmOrleans.Control.Volumes;

/// <summary>The problems of the claims on one local volume. Pure.</summary>
public static class VolumeProblems
{
    /// <summary>Assesses a volume on all nodes.</summary>
    public static Assessment Of(StoreView view, IVolumeBackups backups, string volume, DateTimeOffset now)
    {
        var assessment = new Assessment();
        var judge = new CopyJudge(view);
        var claims = view.LocalVolumes.ClaimsOf(volume).Where(view.IsLive);
        foreach (var claim in claims.OrderBy(claim => claim.Id, StringComparer.Ordinal))
        {
            if (SymptomOf(view, backups, judge, claim) is { } symptom)
            {
                var id = ProblemIds.OfVolume(volume, claim.NodeId);
                if (id == IdOf(view, claim))
                {
                    assessment.Add(symptom with { Id = id });
                }

                assessment.Recheck(now + VolumeRemedies.RecheckInterval);
            }
        }

        DataProblems.AddLeftCopies(assessment, view, volume, now);
        return assessment;
    }

    /// <summary>The problem of a claim. The spellings of an unmounted path share one.</summary>
    internal static string IdOf(StoreView view, VolumeClaim claim)
    {
        var first = CopySources.AliasesOf(view, claim.NodeId, claim.Volume)
            .Where(alias => view.LiveClaimsOn(claim.NodeId).Any(other => other.Volume == alias))
            .Append(claim.Volume)
            .Min(StringComparer.Ordinal);
        return ProblemIds.OfVolume(first!, claim.NodeId);
    }

    private static Symptom? SymptomOf(StoreView view, IVolumeBackups backups, CopyJudge judge, VolumeClaim claim)
    {
        var subject = new ProblemObject
        {
            Type = ProblemObject.Types.Type.Volume,
            Id = claim.Volume,
            Name = claim.Volume,
            Stack = ProblemObjects.StackOf(view.FindByName<Service>(claim.Service)),
        };
        if (judge.FaultOf(claim) is { } fault)
        {
            var repairs = fault.OwnRemedies ?? new VolumeRemedies(view, backups, [claim]).OfFault(fault);
            return new Symptom(ProblemKinds.VolumeFault, Severity.Critical, subject, fault.Problem, [.. repairs]);
        }

        var copy = view.LocalVolumes.Copy(claim.NodeId, claim.Volume);
        var warning = copy is { Warning.Length: > 0 } ? copy.Warning : claim.Warning;
        if (warning.Length == 0)
        {
            return null;
        }

        var choices = new VolumeRemedies(view, backups, [claim]).OfEmptyStart();
        return new Symptom(ProblemKinds.VolumeWarning, Severity.Warning, subject, warning, [.. choices])
        {
            CausedBy = [ProblemIds.OfDownNode(claim.PreviousNodeId)],
        };
    }
}
