using System.CommandLine;
using Grpc.Core;
using SwarmOrleans.Cli.Commands.Volumes;
using SwarmOrleans.Cli.Contexts;
using SwarmOrleans.Cli.Output;
using SwarmOrleans.Cli.Platform;
using SwarmOrleans.Contracts;
using SwarmOrleans.Utilities.Texts;

namespace SwarmOrleans.Cli.Commands.Backups;

/// <summary><c>swarmctl backup verify</c>.</summary>
internal static class VerifyCommand
{
    public static Command Create(GlobalOptions globals)
    {
        var names = OffsiteBackupCommands.NamesArgument();
        var node = LocalVolumeClient.NodeOption("node with room for the scratch copies; each volume's own by default");
        var load = new Option<bool>("--load") { Description = "also load each dump into a scratch copy of its task" };
        var memory = new Option<string?>("--memory")
        {
            Description = "memory limit of the scratch task; by default that of the task, or 512M",
        };
        var command = new Command("verify", "Restore the last good backups into a scratch area, and compare checksums")
        {
            names,
            node,
            load,
            memory,
        };
        command.SetAction(async (result, cancellationToken) =>
        {
            var loads = result.GetValue(load);
            var memoryBytes = MemoryOf(result.GetValue(memory), loads);
            var client = OffsiteBackupCommands.Connect(globals, result);
            var nodeId = await globals.NodeIdAsync(result, node, cancellationToken);
            var list = await client.ListBackupsAsync(new ListBackupsRequest(), cancellationToken: cancellationToken);
            var backups = Select(list, result.GetValue(names) ?? []);
            var failures = 0;
            foreach (var backup in backups)
            {
                var title = BackupListing.TitleOf(backup);
                var request = new VerifyBackupRequest
                {
                    Id = backup.Id,
                    NodeId = nodeId,
                    Load = loads,
                    MemoryBytes = memoryBytes,
                };
                try
                {
                    var good = await client.VerifyBackupAsync(request, cancellationToken: cancellationToken);
                    globals.WriteResult(result, good, $"{title}: {ResultOf(good, loads)}");
                }
                catch (RpcException e) when (!cancellationToken.IsCancellationRequested)
                {
                    failures++;
                    await globals.Error.WriteLineAsync($"{title}: {globals.Manager.Describe(e)}");
                }
            }

            if (failures > 0)
            {
                throw new CommandException($"{failures} of {backups.Count} backups could not be verified");
            }
        });
        return command;
    }

    private static long MemoryOf(string? text, bool loads)
    {
        if (text is null)
        {
            return 0;
        }

        if (!loads)
        {
            throw new CommandException("--memory: needs --load");
        }

        var bytes = Sizes.Parse("--memory", text);
        if (bytes < 16 << 20)
        {
            throw new CommandException("--memory: must be at least 16M");
        }

        return bytes;
    }

    private static string ResultOf(BackupSnapshot good, bool loads)
    {
        var backup = $"backup {BackupNames.ShortId(good)} of {Text.Time(good.Time)} "
            + $"({ByteSize.Format(good.SizeBytes)})";
        return (good.Mode, loads) switch
        {
            (BackupMode.Base, _) => $"verified base {backup}, and replayed its WAL up to {Text.Time(good.Wal?.Until)}",
            (BackupMode.Command, true) => $"verified {backup}, and loaded the dump into a scratch task"
                + string.Concat(good.Unproven.Select(gap => $"{Environment.NewLine}  not tested: {gap}")),
            (BackupMode.Command, false) => $"verified {backup}: only the dump's checksums; --load also loads it",
            (_, true) => $"verified {backup}; it is no dump, so nothing was loaded",
            _ => $"verified {backup}",
        };
    }

    private static List<BackupInfo> Select(ListBackupsResponse list, string[] names)
    {
        if (list.Url.Length == 0)
        {
            throw new CommandException("backups are off; turn them on with \"swarmctl backup enable\"");
        }

        var selected = new List<BackupInfo>();
        foreach (var name in names)
        {
            var matches = list.Backups.Where(b => name == b.Id || name == b.Repository || name == b.Volume).ToList();
            if (name.Length == 0 || matches.Count == 0)
            {
                throw new CommandException($"NAME: \"{name}\" is not in \"swarmctl backup ls\"");
            }

            if (matches.TrueForAll(backup => backup.Exclusion.Length > 0))
            {
                throw new CommandException($"NAME: {name} is not backed up: {matches[0].Exclusion}");
            }

            selected.AddRange(matches);
        }

        IEnumerable<BackupInfo> wanted = names.Length == 0 ? list.Backups : selected;
        return [.. wanted.Where(backup => backup.Exclusion.Length == 0).DistinctBy(backup => backup.Id)];
    }
}
