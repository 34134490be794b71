using System.CommandLine;
using SwarmOrleans.Cli.Contexts;
using SwarmOrleans.Cli.Objects;
using SwarmOrleans.Cli.Platform;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.Cli.Commands.Backups;

/// <summary><c>swarmctl backup check</c>.</summary>
internal static class CheckCommand
{
    private const string NoSpaceFreed =
        "no space was freed, because a restore or a DOWN node may be using the repository; a later check frees it";

    public static Command Create(GlobalOptions globals)
    {
        var names = OffsiteBackupCommands.NamesArgument();
        var remove = new Option<bool>("--remove-damaged")
        {
            Description = "remove the backups that an earlier check has found damaged, if they still are",
        };
        var command = new Command("check", "Read all backups on the target, repair damage, and free unused space")
        {
            names,
            remove,
        };
        command.SetAction(async (result, cancellationToken) =>
        {
            var client = new BackupControl.BackupControlClient(globals.Connect(result));
            var request = new CheckBackupsRequest
            {
                Names = { result.GetValue(names) ?? [] },
                RemoveDamaged = result.GetValue(remove),
            };
            var run = await client.CheckBackupsAsync(request, cancellationToken: cancellationToken);
            var wait = new BackupWait(globals, result) { AwaitsChecks = true };
            var backups = await wait.WaitAsync([.. run.Ids], cancellationToken);
            Write(globals, result, backups);
            foreach (var backup in backups.Where(backup => backup.Status?.Health is { WasInUse: true }))
            {
                await globals.Error.WriteLineAsync($"Warning: {BackupListing.TitleOf(backup)}: {NoSpaceFreed}");
            }

            var failures = run.Ids.Count - backups.Count(backup => !FaultsOf(backup).Any());
            if (failures > 0)
            {
                throw new CommandException($"{failures} of {run.Ids.Count} checks failed; see \"swarmctl status\"");
            }
        });
        return command;
    }

    /// <summary>What is wrong with a repository.</summary>
    public static IEnumerable<string> FaultsOf(RepositoryHealth? health)
    {
        if (health is { CheckError.Length: > 0 })
        {
            yield return $"check failed: {health.CheckError}";
        }

        if (health is { DamagedIds.Count: > 0 })
        {
            yield return $"damaged backups: {ShortIds(health.DamagedIds)}";
        }

        if (health is { UnreadableIds.Count: > 0 })
        {
            yield return $"unreadable backups: {ShortIds(health.UnreadableIds)}";
        }
    }

    public static string ShortIds(IEnumerable<string> ids) =>
        string.Join(", ", ids.Select(id => BackupNames.ShortId(new BackupSnapshot { Id = id })));

    private static IEnumerable<string> FaultsOf(BackupInfo backup) => backup switch
    {
        { Exclusion.Length: > 0 } => [$"not backed up: {backup.Exclusion}"],
        { Status.LastGood: null } => ["it has no good backup"],
        { Status.VerifyError: { Length: > 0 } error } =>
            FaultsOf(backup.Status.Health).Append($"verification failed: {error}"),
        _ => FaultsOf(backup.Status.Health),
    };

    private static void Write(GlobalOptions globals, ParseResult result, List<BackupInfo> backups)
    {
        if (globals.IsJson(result))
        {
            globals.WriteJson(backups);
            return;
        }

        foreach (var backup in backups)
        {
            var good = backup.Status.Health?.Damage is { Length: > 0 } damage ? $"repaired: {damage}" : "no damage";
            foreach (var line in FaultsOf(backup).DefaultIfEmpty(good))
            {
                globals.Output.WriteLine($"{BackupListing.TitleOf(backup)}: {line}");
            }
        }
    }
}
