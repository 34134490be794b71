using Google.Protobuf;
using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Access;
using SwarmOrleans.Control.Backups;
using SwarmOrleans.Control.Objects;
using SwarmOrleans.Control.Problems;
using SwarmOrleans.Control.Routes;
using SwarmOrleans.Store;
using Severity = SwarmOrleans.Contracts.Problem.Types.Severity;

namespace SwarmOrleans.Control.Clusters;

/// <summary>The problems of the swarm's own settings and data. Pure.</summary>
public static class ClusterProblems
{
    private const double NearlyFull = 0.9;

    private static readonly TimeSpan RootWarning = TimeSpan.FromDays(30);

    /// <summary>Assesses the cluster.</summary>
    public static IEnumerable<Symptom> Of(StoreView view, DateTimeOffset now)
    {
        if (view.Cluster is not { Spec: { } spec } cluster)
        {
            yield break;
        }

        if (spec.DataLimitBytes > 0 && view.Size > spec.DataLimitBytes * NearlyFull)
        {
            var size = CommandWords.OfSize(2 * view.Size);
            yield return Warning(
                ProblemKinds.DataLimit,
                $"its state has {view.Size} bytes, and nothing can be added beyond {spec.DataLimitBytes}",
                Remedy.Run("raise the limit", $"cluster update default --data-limit {size}"),
                Remedy.Manual("remove unused objects"));
        }

        if (ValidityPeriod.Of(cluster.RootCa?.CaCert) is { } root && root.End - now < RootWarning)
        {
            const string Finish = "start or remove the nodes that the rotation waits for, "
                + "which \"swarmctl cluster inspect default\" names";
            var isRotating = cluster.RootCa!.RootRotation is not null;
            yield return Warning(
                ProblemKinds.RootCertificate,
                $"its root CA is valid only until {root.End:u}",
                Remedy.Run("replace it", "cluster update default --rotate-ca").If(!isRotating),
                Remedy.Manual(Finish).If(isRotating));
        }

        foreach (var symptom in OfClientCas(view, now).Concat(ConsoleProblems.Of(view, now)))
        {
            yield return symptom;
        }

        if (spec.BackupPolicy is not { IsEnabled: true } && view.Count<BackupTarget>() == 0)
        {
            yield return new Symptom(
                ProblemKinds.BackupsOff,
                Severity.Advice,
                ProblemObjects.Cluster,
                "automatic backups of its state are off",
                BackupProblems.Enable);
        }

        foreach (var channel in view.All<NotificationChannel>().Where(channel => channel.Error.Length > 0))
        {
            var symptom = Warning(
                ProblemKinds.NotificationFailing,
                $"notification channel {channel.Id} fails: {channel.Error}",
                Remedy.Manual($"repair the receiver, until \"swarmctl notify test {channel.Id}\" succeeds"),
                Remedy.Run("remove the channel", $"notify rm {channel.Id}").Losing("its unsent messages"));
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

    private static IEnumerable<Symptom> OfClientCas(StoreView view, DateTimeOffset now)
    {
        var pem = view.IngressConfig is { Spec.Enabled: true } config ? config.LocalCaCertificate : "";
        if (ValidityPeriod.Of(ByteString.CopyFromUtf8(pem)) is { } local
            && local.End - now < UserLogins.ClientCaWarning)
        {
            yield return Warning(
                ProblemKinds.LocalCa,
                $"its CA for .localhost and .internal names is valid only until {local.End:u}",
                Remedy.Run("replace it and print the new root", "ingress enable --rotate-local-ca", "ingress ca"));
        }

        if (ValidityPeriod.Of(view.Cluster?.Logins?.CaCert) is { } logins
            && logins.End - now < UserLogins.ClientCaWarning)
        {
            yield return Warning(
                ProblemKinds.LoginCa,
                $"its CA for logins is valid only until {logins.End:u}",
                Remedy.Manual("revoke all logins and create them again, which makes a new CA; "
                    + "then restart swarmd on the managers"));
        }
    }

    private static Symptom Warning(string kind, string cause, params Remedy[] remedies) =>
        new(kind, Severity.Warning, ProblemObjects.Cluster, cause, remedies);
}
