using System.Globalization;
using System.Net;
using SwarmOrleans.Contracts;
using SwarmOrleans.Store;

namespace SwarmOrleans.Daemon.Recovering;

/// <summary>What <c>swarmd recover</c> tells the operator at the end.</summary>
internal static class RecoverySummary
{
    public static string TimeOf(DateTimeOffset time) =>
        time.UtcDateTime.ToString("yyyy-MM-dd'T'HH:mm:ss'Z'", CultureInfo.InvariantCulture);

    public static string CountsOf(StoreView recovered)
    {
        var restores = recovered.All<VolumeRestore>().Where(restore => restore.IsRecovery).ToList();
        var binds = restores.Count(restore => restore.Bind is not null);
        return $"services: {recovered.Count<Service>()}, secrets: {recovered.Count<Secret>()}, "
            + $"images: {recovered.Count<StoredImage>()}, volumes: {restores.Count - binds}"
            + (binds > 0 ? $", bind mounts: {binds}" : "");
    }

    /// <summary>For swarmctl, which adds machines and unlocks by itself.</summary>
    public static void WriteFields(TextWriter output, RecoveryMarker recovery)
    {
        foreach (var note in NotesOf(recovery))
        {
            output.WriteLine($"note={note.ReplaceLineEndings(" ")}");
        }
    }

    public static void Write(TextWriter output, RecoveryMarker recovery)
    {
        var time = TimeOf(recovery.BackupTime);
        output.WriteLine($"Recovered cluster {recovery.ClusterId} from its backup of {time} ({recovery.Counts}).");
        if (recovery.Rehearsed is { } services)
        {
            var started = services.Count == 0 ? "No service starts" : $"Only these start: {Join(services)}";
            output.WriteLine($"This is a rehearsal, with its own root CA and none of the old nodes. {started}.");
        }
        else
        {
            output.WriteLine($"Retired managers: {Join(recovery.RetiredNodes)}.");
        }

        if (recovery.Losses is { Count: > 0 } losses)
        {
            output.WriteLine("Unless a disk with newer data has survived:");
            foreach (var loss in losses)
            {
                output.WriteLine($"  {loss}.");
            }
        }

        // A shell would take the brackets of an IPv6 address for a pattern.
        var address = recovery.Address.StartsWith('[') ? $"'{recovery.Address}'" : recovery.Address;
        output.WriteLine();
        output.WriteLine("To add a manager, run this on it:");
        output.WriteLine($"  swarmd join --token {recovery.ManagerToken} {address}");
        output.WriteLine("To add a worker:");
        output.WriteLine($"  swarmd join --token {recovery.WorkerToken} {address}");
        output.WriteLine();
        output.WriteLine("Services start once their volumes are restored; \"swarmctl backup ls\" shows the progress.");
        foreach (var note in NotesOf(recovery))
        {
            output.WriteLine(note);
        }
    }

    private static IEnumerable<string> NotesOf(RecoveryMarker recovery)
    {
        if (IPEndPoint.TryParse(recovery.Address, out var own) && IPAddress.IsLoopback(own.Address))
        {
            yield return $"Warning: other machines cannot reach {own}; start swarmd with --advertise-remote-api.";
        }

        if (recovery.UnreadableIds is { Count: > 0 } unreadable)
        {
            yield return "Warning: these backups of the cluster state cannot be read, and may be newer: "
                + $"{Join(unreadable)}.";
        }

        if (recovery.BindMounts.Count > 0)
        {
            yield return $"Warning: these bind mounts are not restored: {Join(recovery.BindMounts)}. "
                + "A service that writes to one may wait for \"swarmctl volume release PATH\".";
        }

        foreach (var image in recovery.IncompleteImages)
        {
            yield return $"Warning: the backup lacks layers of image {image}; build or push it again.";
        }

        if (recovery.Workers > 0)
        {
            yield return recovery.OldManagerAddresses.Contains(recovery.Address)
                ? "Surviving workers reconnect by themselves."
                : $"Surviving workers look for a manager at {Join(recovery.OldManagerAddresses)}. "
                    + "Unless a new manager gets one of those addresses, they must leave and join again.";
            yield return "They remove the containers of services created since the backup. All volumes stay.";
        }

        yield return "Tokens, logins and certificates that were revoked after the backup are valid again.";
        if (recovery.UnlockKey is { } key)
        {
            yield return $"The manager starts locked. Run \"swarmctl cluster unlock\", and enter this key: {key}";
        }
    }

    private static string Join(IEnumerable<string> names) => string.Join(", ", names);
}
