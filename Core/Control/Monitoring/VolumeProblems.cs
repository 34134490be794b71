using SwarmOrleans.Contracts;
using SwarmOrleans.Store;
using Severity = SwarmOrleans.Contracts.Problem.Types.Severity;

namespace SwarmOrleans.Control.Monitoring;

/// <summary>The problems of the claims on one local volume. Pure.</summary>
public static class VolumeProblems
{
    /// <summary>Assesses a volume on all nodes.</summary>
    public static Assessment Of(StoreView view, string volume)
    {
        ArgumentNullException.ThrowIfNull(view);
        var assessment = new Assessment();
        var judge = new CopyJudge(view);
        var claims = view.LocalVolumes.ClaimsOf(volume).Where(view.IsLive);
        foreach (var claim in claims.OrderBy(claim => claim.Id, StringComparer.Ordinal))
        {
            if (SymptomOf(view, judge, claim) is { } symptom)
            {
                assessment.Add(symptom with { Id = $"volume/{volume}/{claim.NodeId}" });
            }
        }

        return assessment;
    }

    private static Symptom? SymptomOf(StoreView view, CopyJudge judge, VolumeClaim claim)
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
            return new Symptom(ProblemKinds.VolumeFault, Severity.Critical, subject, fault.Problem, fault.Remedy);
        }

        var choose = $"choose the copy to use with \"swarmctl volume claim {claim.Volume} --node NODE\"";
        if (view.LocalVolumes.Copy(claim.NodeId, claim.Volume) is { Warning.Length: > 0 } copy)
        {
            return new Symptom(ProblemKinds.VolumeWarning, Severity.Warning, subject, copy.Warning, choose);
        }

        if (claim.Warning.Length > 0)
        {
            return new Symptom(ProblemKinds.VolumeWarning, Severity.Warning, subject, claim.Warning, choose);
        }

        return null;
    }
}
