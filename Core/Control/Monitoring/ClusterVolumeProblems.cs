using SwarmOrleans.Contracts;
using SwarmOrleans.Store;
using Severity = SwarmOrleans.Contracts.Problem.Types.Severity;

namespace SwarmOrleans.Control.Monitoring;

/// <summary>The problems of cluster volumes that their plugin does not create or delete. Pure.</summary>
public static class ClusterVolumeProblems
{
    // A plugin that restarts is back by then.
    private static readonly TimeSpan RetryDelay = TimeSpan.FromSeconds(30);

    /// <summary>Assesses all cluster volumes.</summary>
    public static IEnumerable<Symptom> Of(StoreView view) =>
        view.All<Volume>().Where(volume => volume.Error.Length > 0).Select(SymptomOf);

    private static Symptom SymptomOf(Volume volume)
    {
        var name = volume.Spec.Annotations.Name;
        var subject = new ProblemObject { Type = ProblemObject.Types.Type.Volume, Id = name, Name = name };
        Remedy[] remedies =
        [
            Remedy.Manual($"fix that error of CSI plugin {volume.Spec.Driver?.Name}; the leader keeps retrying"),
            Remedy.Run("forget the volume, and leave any storage", $"volume rm --force {CommandWords.Quote(name)}"),
        ];
        return new Symptom(ProblemKinds.ClusterVolume, Severity.Warning, subject, volume.Error, remedies)
        {
            Delay = volume.IsRejected ? TimeSpan.Zero : RetryDelay,
        };
    }
}
