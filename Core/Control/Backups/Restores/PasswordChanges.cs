using System.Text.RegularExpressions;
using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Objects;
using SwarmOrleans.Store;

namespace SwarmOrleans.Control.Backups;

/// <summary>Tells whether a database's clients may have other passwords than its backup. Pure.</summary>
internal static partial class PasswordChanges
{
    /// <summary>
    /// True if the backup is of another volume, or if a service of the project now has other secrets, configs or
    /// variables with credentials than at the time of the backup.
    /// </summary>
    public static bool MayHaveHappened(StoreView view, VolumeRestore row)
    {
        if (row.Progress.BackupOf != row.Volume)
        {
            return true;
        }

        return view.All<Service>()
            .Where(service => row.Progress.UserIds.Contains(service.Id)
                || row.Progress.Projects.Contains(ProblemObjects.StackOf(service)))
            .Any(service => !CredentialsOf(service.Spec).SetEquals(CredentialsOf(SpecAt(view, service, row))));
    }

    // Null if the service is younger than the backup, or that revision is no longer kept.
    private static ServiceSpec? SpecAt(StoreView view, Service service, VolumeRestore row) =>
        view.Find<ServiceProgress>(service.Id)?.Revisions
            .LastOrDefault(revision => revision.Since?.Seconds <= row.Snapshot.Time?.Seconds)?.Spec;

    private static HashSet<string> CredentialsOf(ServiceSpec? spec)
    {
        var container = spec?.Task.Container ?? new ContainerSpec();
        return
        [
            .. container.Env.Where(variable => CredentialVariable().IsMatch(variable)),
            .. container.Secrets.Select(secret => secret.SecretId),
            .. container.Configs.Select(config => config.ConfigId),
        ];
    }

    // By its name, or by a password in its URL or connection string.
    [GeneratedRegex("^[^=]*(PASS|PWD|USER)|://[^/]*@|(password|pwd)=", RegexOptions.IgnoreCase)]
    private static partial Regex CredentialVariable();
}
