using System.CommandLine;
using Grpc.Core;
using SwarmOrleans.Cli.Commands.Volumes;
using SwarmOrleans.Cli.Contexts;
using SwarmOrleans.Cli.Platform;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.Cli.Commands.Backups;

/// <summary><c>volume backup</c> and <c>volume restore</c>.</summary>
internal static class ArchiveCommands
{
    public static Command Backup(GlobalOptions globals)
    {
        var (file, node) = (new Argument<string>("FILE") { Description = "archive to write, or - for standard output" }, LocalVolumeClient.NodeOption());
        var live = new Option<bool>("--live") { Description = "leave the volume's users running; the archive may be inconsistent" };
        var plain = new Option<bool>("--no-compress") { Description = "write a plain tar, for tools that deduplicate" };
        var command = new Command("backup", "Write a local volume to a gzip-compressed tar archive, stopping its tasks meanwhile")
        {
            new Argument<string>("VOLUME"), file, node, live, plain,
        };
        command.SetAction(async (result, cancellationToken) =>
        {
            var path = result.GetValue(file)!;
            if (path == "-" && globals.Terminal.HasOutput)
            {
                throw new CommandException("FILE: refusing to write an archive to a terminal");
            }

            var client = globals.LocalVolumes(result);
            var request = await ClaimCommands.RequestAsync(globals, result, node, null, cancellationToken);
            request.Live = result.GetValue(live);
            var backup = await TransferAsync(client.BackupLocalVolume(cancellationToken: cancellationToken), path, async stream =>
            {
                using var archive = new ArchiveWriter(path, compresses: !result.GetValue(plain));
                await stream.SendAsync(request, cancellationToken);
                await stream.ReceiveArchiveAsync(archive.Content.WriteAsync, cancellationToken);
                var operation = await stream.ReceiveAsync<VolumeOperation>(cancellationToken);
                archive.Complete();
                return operation;
            });

            // Standard output may be the archive, also under another name.
            await globals.Error.WriteLineAsync($"Completed the {(await new OperationWait(globals, result).RunAsync(backup, cancellationToken)).Title}.");
        });
        return command;
    }

    public static Command Restore(GlobalOptions globals)
    {
        var file = new Argument<string?>("FILE")
        {
            Description = "tar archive, plain or gzip-compressed, or - for standard input",
            Arity = ArgumentArity.ZeroOrOne,
        };
        var backup = new FromBackupFlags(globals);
        var discard = SetAsideCommands.DiscardOption();
        var (node, from) = (LocalVolumeClient.NodeOption("node to restore on; the volume's claims and tasks move there"), LocalVolumeClient.FromOption());
        var force = new Option<bool>("--force", "-f") { Description = "replace the data of a volume that is not empty" };
        var command = new Command("restore", "Replace a local volume's content with an archive or a backup, and restart its tasks")
        {
            new Argument<string>("VOLUME"), file, node, from, force, discard,
        };
        backup.AddTo(command);
        command.SetAction(async (result, cancellationToken) =>
        {
            var isFromBackup = backup.AreGiven(result);
            if (isFromBackup == (result.GetValue(file) is not null))
            {
                throw new CommandException("specify either FILE or --from-backup");
            }

            var (path, client) = (result.GetValue(file)!, globals.LocalVolumes(result));
            var request = await ClaimCommands.RequestAsync(globals, result, node, from, cancellationToken);
            request.Force = result.GetValue(force);
            request.DiscardsFormer = result.GetValue(discard);
            if (isFromBackup)
            {
                await backup.RestoreAsync(result, request, cancellationToken);
                return;
            }

            if (path != "-")
            {
                var all = await globals.Client(result).ListServicesAsync(new(), cancellationToken: cancellationToken);
                await ArchiveLayout.RequireNoMountPointAsync(path, request.Volume, all.Services, cancellationToken);
            }

            var restore = await TransferAsync(client.RestoreLocalVolume(cancellationToken: cancellationToken), path, async stream =>
            {
                await using var input = path == "-" ? globals.OpenInput() : new FileStream(path, FileMode.Open, FileAccess.Read, FileShare.ReadWrite, bufferSize: 0);
                var archive = await ArchiveReader.OpenAsync(input, cancellationToken);
                await stream.SendAsync(request, cancellationToken);
                return await stream.RequestAsync<VolumeOperation>(async stop => await stream.SendAsync(await stream.SendArchiveAsync(archive, stop), stop), cancellationToken);
            });
            await new RestoreWait(globals, result).FinishAsync(restore, cancellationToken);
        });
        return command;
    }

    private static async Task<VolumeOperation> TransferAsync(AsyncDuplexStreamingCall<StreamFrame, StreamFrame> call, string path, Func<NodeStream, Task<VolumeOperation>> transfer)
    {
        using var stream = new NodeStream("the manager", call.ResponseStream, call.RequestStream, call.Dispose);
        try
        {
            return await transfer(stream);
        }
        catch (Exception e) when (e is NodeStreamException or IOException or UnauthorizedAccessException or InvalidDataException or OperationCanceledException or ArgumentException)
        {
            throw new CommandException(e switch
            {
                NodeStreamException => e.Message,
                OperationCanceledException => "interrupted",
                InvalidDataException => $"{path}: the archive is truncated or corrupt; the volume is unchanged",
                _ => $"FILE {path}: {e.Message}",
            });
        }
    }
}
