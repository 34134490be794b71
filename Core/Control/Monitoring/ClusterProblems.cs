using SwarmOrleans.Contracts;
using SwarmOrleans.Store;
using Severity = SwarmOrleans.Contracts.Problem.Types.Severity;

namespace SwarmOrleans.Control.Monitoring;

/// <summary>The problems of the swarm's own settings and data. Pure.</summary>
public static class ClusterProblems
{
    private const double NearlyFull = 0.9;

    private static readonly TimeSpan RootWarning = TimeSpan.FromDays(30);

    /// <summary>Assesses the cluster.</summary>
    public static IEnumerable<Symptom> Of(StoreView view, DateTimeOffset now)
    {
        ArgumentNullException.ThrowIfNull(view);
        if (view.Cluster is not { Spec: { } spec } cluster)
        {
            yield break;
        }

        if (spec.DataLimitBytes > 0 && view.Size > spec.DataLimitBytes * NearlyFull)
        {
            yield return Warning(
                ProblemKinds.DataLimit,
                $"its state has {view.Size} bytes, and nothing can be added beyond {spec.DataLimitBytes}",
                "remove unused objects, or run \"swarmctl cluster update default --data-limit SIZE\"");
        }

        if (ValidityPeriod.Of(cluster.RootCa?.CaCert) is { } root && root.End - now < RootWarning)
        {
            yield return Warning(
                ProblemKinds.RootCertificate,
                $"its root CA is valid only until {root.End:u}",
                "run \"swarmctl cluster update default --rotate-ca\"");
        }

        if (spec.BackupPolicy is not { IsEnabled: true } && view.Count<BackupTarget>() == 0)
        {
            yield return new Symptom(
                ProblemKinds.BackupsOff,
                Severity.Advice,
                ProblemObjects.Cluster,
                "automatic backups of its state are off",
                "run \"swarmctl backup enable TARGET --password-file FILE\"");
        }

        foreach (var channel in view.All<NotificationChannel>().Where(channel => channel.Error.Length > 0))
        {
            var symptom = Warning(
                ProblemKinds.NotificationFailing,
                $"notification channel {channel.Id} fails: {channel.Error}",
                $"run \"swarmctl notify test {channel.Id}\", or replace the channel");
            yield return symptom with
            {
                Id = IdOfFailing(channel),
                Since = channel.FailingSince?.ToDateTimeOffset(),
            };
        }
    }

    /// <summary>The ID of the problem of a channel whose deliveries fail.</summary>
    public static string IdOfFailing(NotificationChannel channel) =>
        $"{ProblemKinds.NotificationFailing}/{channel?.Id}";

    private static Symptom Warning(string kind, string cause, string remedy) =>
        new(kind, Severity.Warning, ProblemObjects.Cluster, cause, remedy);
}
