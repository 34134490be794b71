using System.CommandLine;
using Grpc.Core;
using SwarmOrleans.Cli.Contexts;
using SwarmOrleans.Cli.Progress;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.Cli.Commands.Backups;

/// <summary>Follows requested backups, with their progress on standard error.</summary>
internal sealed class BackupWait(GlobalOptions globals, ParseResult result)
{
    /// <summary>It also waits for the requested checks of their repositories.</summary>
    public bool AwaitsChecks { get; init; }

    /// <summary>Waits until all have ended, and prints them.</summary>
    /// <returns>A line for each that has failed.</returns>
    public async Task<List<string>> RunAsync(IReadOnlyCollection<string> ids, CancellationToken cancellationToken)
    {
        var backups = await WaitAsync(ids.ToHashSet(), cancellationToken);
        if (globals.IsJson(result))
        {
            globals.WriteJson(backups);
        }
        else
        {
            BackupListing.WriteTable(globals.Output, backups);
        }

        var failures = new List<string>();
        foreach (var backup in backups)
        {
            var title = BackupListing.TitleOf(backup);
            var error = backup.Exclusion.Length > 0 ? ErrorOfExcluded(backup) : backup.Status.Error;
            if (error.Length > 0)
            {
                failures.Add($"{title}: {error}");
            }
            else if (backup.Status.LastGood is null)
            {
                failures.Add($"{title}: no backup was made");
            }
            else if (BackupListing.DoubtOf(backup) is { } doubt)
            {
                failures.Add($"{title}: {doubt}");
            }

            var warnings = error.Length > 0 ? [] : BackupListing.WarningsOf(backup.Status);
            if (backup.Status.LastGood?.Snapshot?.Wal?.Server.UnloggedTables is { Count: > 0 } tables)
            {
                warnings = warnings.Append($"unlogged tables return empty from WAL: {string.Join(", ", tables)}");
            }

            foreach (var fault in warnings.Concat(CheckCommand.FaultsOf(backup.Status.Health)))
            {
                await globals.Error.WriteLineAsync($"Warning: {title}: {fault}");
            }
        }

        var vanished = ids.Except(backups.Select(backup => backup.Id));
        failures.AddRange(vanished.Select(id => $"{id}: it was removed, or backups were turned off, before it ended"));
        return failures;
    }

    /// <summary>Waits until all have ended.</summary>
    public async Task<List<BackupInfo>> WaitAsync(HashSet<string> ids, CancellationToken cancellationToken)
    {
        var announced = new HashSet<string>();
        var backups = new List<BackupInfo>();
        var advice = $"the {(AwaitsChecks ? "checks" : "backups")} continue in the background. "
            + "Check them with \"swarmctl backup ls\"";
        await new BackgroundWait(globals, result).RunAsync(HaveEndedAsync, advice, cancellationToken);
        return backups;

        async Task<bool> HaveEndedAsync(CallInvoker manager)
        {
            var client = new BackupControl.BackupControlClient(manager);
            var list = await client.ListBackupsAsync(new ListBackupsRequest(), null, null, cancellationToken);
            backups = [.. list.Backups.Where(backup => list.Url.Length > 0 && ids.Contains(backup.Id))];
            foreach (var started in backups.Where(backup => backup.Status.IsRunning && announced.Add(backup.Id)))
            {
                await globals.Error.WriteLineAsync($"backing up {BackupListing.TitleOf(started)}");
            }

            return !backups.Exists(IsPending);
        }
    }

    private static string ErrorOfExcluded(BackupInfo backup) =>
        $"it is not backed up, because {backup.Exclusion}; follow the remedy in \"swarmctl status\", "
        + $"or add \"{backup.Volume}=off\" to its service's label {BackupNames.ModeLabel}";

    private bool IsPending(BackupInfo backup)
    {
        var isChecked = AwaitsChecks && backup.Status.CheckRequest is not null;
        return backup.Exclusion.Length == 0 && (backup.Status.IsRequested || backup.Status.IsRunning || isChecked);
    }
}
