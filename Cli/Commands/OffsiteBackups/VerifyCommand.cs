using System.CommandLine;
using Grpc.Core;
using SwarmOrleans.Cli.Commands.LocalVolumes;
using SwarmOrleans.Cli.Output;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.Cli.Commands.OffsiteBackups;

/// <summary><c>swarmctl backup verify</c>.</summary>
internal static class VerifyCommand
{
    public static Command Create(GlobalOptions globals)
    {
        var names = OffsiteBackupCommands.NamesArgument();
        var node = LocalVolumeClient.NodeOption("node with room for the scratch copies; each volume's own by default");
        var command = new Command("verify", "Restore the last good backups into a scratch area, and compare checksums")
        {
            names,
            node,
        };
        command.SetAction(async (result, cancellationToken) =>
        {
            var client = await OffsiteBackupCommands.ConnectAsync(globals, result, cancellationToken);
            var nodeId = await globals.NodeIdAsync(result, node, cancellationToken);
            var list = await client.ListBackupsAsync(new ListBackupsRequest(), cancellationToken: cancellationToken);
            var backups = Select(list, result.GetValue(names) ?? []);
            var failures = 0;
            foreach (var backup in backups)
            {
                var title = BackupListing.TitleOf(backup);
                var request = new VerifyBackupRequest { Id = backup.Id, NodeId = nodeId };
                try
                {
                    var good = await client.VerifyBackupAsync(request, cancellationToken: cancellationToken);
                    var snapshot = $"backup {BackupNames.ShortId(good)} of {Text.Time(good.Time)}";
                    globals.WriteResult(result, good, $"{title}: verified {snapshot} ({Text.Size(good.SizeBytes)})");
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
