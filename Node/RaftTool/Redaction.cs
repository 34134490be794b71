using Google.Protobuf;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.Daemon.RaftTool;

/// <summary>Removes sensitive fields from objects: payloads, keys, tokens, credentials and the values of environment variables.</summary>
internal static class Redaction
{
    public static IMessage Of(IStoreObject item)
    {
        switch (item)
        {
            case Cluster cluster:
                return Of(cluster.Clone());
            case Secret secret:
                var withoutSecret = secret.Clone();
                (withoutSecret.Spec ??= new SecretSpec()).Data = ByteString.Empty;
                return withoutSecret;
            case Config config:
                var withoutConfig = config.Clone();
                (withoutConfig.Spec ??= new ConfigSpec()).Data = ByteString.Empty;
                return withoutConfig;
            case Service service:
                var shown = service.Clone();
                Clear(shown.Spec?.Task);
                Clear(shown.PreviousSpec?.Task);
                return shown;
            case SwarmTask task:
                var copy = task.Clone();
                Clear(copy.Spec);
                copy.Status?.HealthOutput = "";
                return copy;
            case IngressConfig ingress:
                return new IngressConfig(ingress) { AcmeKey = "", LocalCaKey = "", EabHmacKey = ByteString.Empty };
            case HostCertificate certificate:
                return new HostCertificate(certificate) { Key = "", OrderKey = "" };
            case BackupTarget target:
                return new BackupTarget(target)
                {
                    Access = new TargetAccess { Url = target.Access.Url },
                    Password = "",
                };
            case NotificationChannel channel:
                var withoutUrl = new NotificationChannel(channel) { Url = "", SmtpUrl = "", Email = null };

                // Causes can quote a task's error.
                withoutUrl.Announced.Clear();
                withoutUrl.Queue.Clear();
                return withoutUrl;
            case ServiceProgress progress:
                var known = progress.Clone();
                known.Revisions.ToList().ForEach(r => Clear(r.Spec?.Task));
                return known;
            case ReleaseSpecs specs:
                var released = specs.Clone();
                released.Services.ToList().ForEach(s => Clear(s.Spec?.Task));
                return released;
            case StackVariables row:
                var names = row.Variables.Select(variable => new StoredVariable(variable) { Value = "" });
                return new StackVariables { Id = row.Id, Meta = row.Meta, Variables = { names } };
            default:
                return item;
        }
    }

    private static Cluster Of(Cluster cluster)
    {
        cluster.UnlockKeys.Clear();
        cluster.NetworkBootstrapKeys.Clear();
        if (cluster.RootCa is { } root)
        {
            (root.CaKey, root.JoinTokens) = (ByteString.Empty, null);
            if (root.RootRotation is { } rotation)
            {
                rotation.CaKey = ByteString.Empty;
            }
        }

        if (cluster.Spec?.CaConfig is { } authority)
        {
            authority.SigningCaKey = ByteString.Empty;
        }

        return cluster;
    }

    private static void Clear(TaskSpec? spec)
    {
        if (spec?.Container is not { } container)
        {
            return;
        }

        for (var i = 0; i < container.Env.Count; i++)
        {
            container.Env[i] = container.Env[i].Split('=', 2)[0] + "=";
        }

        if (container.PullOptions is { } pull)
        {
            pull.RegistryAuth = "";
        }
    }
}
