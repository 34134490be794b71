using Google.Protobuf.WellKnownTypes;
using SwarmOrleans.Agent.Volumes;
using SwarmOrleans.Contracts;
using SwarmOrleans.Disks;
using SwarmOrleans.Restic;
using Verb = SwarmOrleans.Contracts.RestoreCommand.Types.Verb;

namespace SwarmOrleans.Agent.Backups;

/// <summary>The agent's side of the restore protocol. The commands of one restore run one at a time.</summary>
internal sealed class RestoreAgent(
    VolumeAccess volumes, VolumeDownloader downloader, TaskCommands commands, IRepositories repositories)
{
    public LoadingVolumes Loading { get; init; } = new();

    public UpgradeAgent? Upgrades { get; init; }

    public OwnAccounts? Accounts { get; init; }

    public async Task ServeAsync(NodeStream stream, CancellationToken cancellationToken)
    {
        var command = await stream.ReceiveAsync<RestoreCommand>(cancellationToken);
        try
        {
            if (command.Upgrade is not null)
            {
                command.Upgrade = await UpgradeAgent.ReceiveAsync(stream, cancellationToken);
                if (command.Verb == Verb.InspectServer)
                {
                    await Upgrades!.AnswerInspectionAsync(stream, command.Upgrade, cancellationToken);
                    return;
                }
            }

            RequireValid(command);
            if (command.Verb == Verb.Import)
            {
                // A move's next attempt cancels the last one, and so gets its disk space.
                var key = command.IsMove ? command.Volume : command.AsideName;
                await volumes.StageAsync(key, ImportAsync, cancellationToken);
            }
            else if (SpoolTransfer.PartsOf(command).Count > 0)
            {
                await volumes.StageAsync($"spools/{command.AsideName}", ReceiveSpoolsAsync, cancellationToken);
            }
            else
            {
                await AnswerAsync(stream, command, imported: null, cancellationToken);
            }
        }
        catch (ResticException e) when (e.IsAboutRepository)
        {
            // An empty reply before the error blames the repository.
            await stream.SendAsync(new RestoreReply(), cancellationToken);
            throw;
        }
        catch (BackupException e)
        {
            throw new NodeStreamException(e.Message);
        }

        async Task ReceiveSpoolsAsync(string staged, CancellationToken stop)
        {
            foreach (var (index, part) in SpoolTransfer.PartsOf(command).Index())
            {
                part.Directory = Path.Combine(staged, $"{index}");
                await SpoolTransfer.ReceiveAsync(stream, part.Directory, volumes.Disks, stop);
            }

            await AnswerAsync(stream, command, imported: null, stop);
        }

        // Until the manager has stored the restore, only a staging volume is sure to be cleaned up.
        async Task ImportAsync(string staged, CancellationToken stop)
        {
            var isFromUser = command is { Bind: null, IsMove: false };
            var present = isFromUser ? await volumes.Engine.FindAsync(command.Volume, stop) : null;
            if (present is not null)
            {
                // An archive of "*" has no entry for the directory, which the task must still be able to write to.
                DirectoryOwnership.Apply(staged, DirectoryOwnership.Of(present.Mountpoint));
            }

            var summary = await volumes.Server.ExtractAsync(staged, command.NeededBytes, stream, stop);
            if (present is not null)
            {
                DumpArchives.RequireNoDump(staged, present.Mountpoint);
            }

            await stream.SendAsync(summary, stop);
            await stream.ReceiveAsync<Empty>(stop);
            await AnswerAsync(stream, command, staged, stop);
        }
    }

    private static void RequireValid(RestoreCommand command)
    {
        var hasPlace = (command.Bind is not null || LocalMounts.IsVolumeName(command.Volume))
            && LocalMounts.IsVolumeName(command.AsideName)
            && command.AsideName != command.Volume;
        var hasInput = command.Verb switch
        {
            Verb.Download when command is { Backup: null, Layout: not null } => true,
            Verb.Download => command.Backup is { Access: not null, Items: [{ Snapshot: not null }] },
            Verb.Load => command.Backup is not null,
            _ => System.Enum.IsDefined(command.Verb),
        };
        if (!hasPlace || !hasInput || command.OperationId.Length == 0)
        {
            throw new BackupException($"invalid restore command {command.Verb}");
        }
    }

    // The manager's last message is awaited from the start, so a stream that closes cancels the work.
    private Task<Empty> AnswerAsync(
        NodeStream stream, RestoreCommand command, string? imported, CancellationToken cancellationToken)
    {
        return stream.RequestAsync<Empty>(
            stop => volumes.Asides.Gate.RunAsync(command.AsideName, () => ReplyAsync(stop), stop), cancellationToken);

        async Task ReplyAsync(CancellationToken stop)
        {
            try
            {
                await stream.SendAsync(await RunAsync(command, imported, stop), stop);
            }
            catch (BackupException e) when (e.Fault is not null && command.ReportsReplayFault)
            {
                await stream.SendAsync(new RestoreReply { ReplayFault = e.Fault }, stop);
            }
        }
    }

    private async Task<RestoreReply> RunAsync(
        RestoreCommand command, string? imported, CancellationToken cancellationToken)
    {
        using var site = command.Bind is null ? null : await volumes.Binds.OpenAsync(command.Volume, cancellationToken);
        if (site is not null && command is { Verb: Verb.Download, Bind.IsReadOnly: true })
        {
            return await FillInAsync(site, command, cancellationToken);
        }

        DiskPlace place = site is null
            ? await OpenVolumeAsync(command, cancellationToken)
            : new BindPlace(volumes, site, command);
        var swap = new ContentSwap(place, command);
        if (Upgrades is not null && !swap.IsOutdated)
        {
            await Upgrades.RunAsync(command, place, swap, cancellationToken);
        }

        switch (command.Verb)
        {
            case var _ when swap.IsOutdated:
                break;
            case Verb.Download or Verb.Import when !swap.IsStaged:
                await place.RequireReplaceableAsync(cancellationToken);
                if (command is { KeepsSettings: true, Bind: not null })
                {
                    OwnSettings.RequireNoCheckout(command.Volume, place.Content);
                }

                await place.CreateAsideAsync(cancellationToken);
                var staged = imported is null
                    ? await DownloadAsync(place, command, cancellationToken)
                    : new StagedContent(imported);
                await place.PutAsideAsync(staged.Path, cancellationToken);
                swap.Stage(staged.Layout, staged.Warning, staged.Fork);
                break;
            case Verb.Install:
                await PrepareSwapAsync(place, swap, command, cancellationToken);
                break;
            case Verb.Load:
                await LoadAsync(place, swap, command, cancellationToken);
                break;
            case Verb.Revert or Verb.Finish:
                Loading.End(command.OperationId);
                await VolumeFiles.RemoveAsync(place.DownloadDirectory, cancellationToken);
                if (command.KeepsEmpty && swap.Content == RestoreContent.Restored)
                {
                    place.CompleteAside();
                }

                break;
        }

        if (imported is not null)
        {
            // The engine expects it when it removes the staging volume.
            Directory.CreateDirectory(imported);
        }

        return new RestoreReply(await swap.RunAsync(cancellationToken)) { Upgrade = command.Upgrade?.Plan };
    }

    private async Task<VolumePlace> OpenVolumeAsync(RestoreCommand command, CancellationToken cancellationToken)
    {
        var root = (await volumes.Engine.DescribeAsync(cancellationToken)).Root;
        await volumes.Asides.ResumeAsync(root, command.AsideName, cancellationToken);
        return new VolumePlace(volumes, root, command);
    }

    private async Task<RestoreReply> FillInAsync(
        BindSite site, RestoreCommand command, CancellationToken cancellationToken)
    {
        var isFilled = false;
        if (!site.HasData(command.Bind))
        {
            if (command.Backup.Items[0].Snapshot.Mode == BackupMode.Command)
            {
                throw new BackupException($"{command.Volume} is missing, and its backup is the output of a command");
            }

            var staged = await DownloadAsync(new BindPlace(volumes, site, command), command, cancellationToken);
            isFilled = site.FillIn(staged.Path, command.Bind);
        }

        return new RestoreReply { Content = isFilled ? RestoreContent.Restored : RestoreContent.Former };
    }

    private Task<StagedContent> DownloadAsync(
        DiskPlace place, RestoreCommand command, CancellationToken cancellationToken) =>
        new RestoreDownload(volumes.Disks, downloader, place, command).RunAsync(repositories, cancellationToken);

    private async Task PrepareSwapAsync(
        DiskPlace place, ContentSwap swap, RestoreCommand command, CancellationToken cancellationToken)
    {
        if (swap.Content == RestoreContent.Former && command.Upgrade is { Plan: null } server)
        {
            await Accounts!.CarryAsync(server, cancellationToken);
        }

        if (swap.Content == RestoreContent.Former && place.Journal!.Layout is { KeepsPresent: true } layout)
        {
            await place.RequireUnusedAsync(cancellationToken);
            await new DumpStaging(volumes.Disks, DiskUse.Restore)
                .CompleteAsync(place.Content, place.AsideContent, layout, cancellationToken);
        }

        if (swap.Content == RestoreContent.Former && command.KeepsSettings)
        {
            await place.RequireUnusedAsync(cancellationToken);
            await OwnSettings.KeepAsync(place.Content, place.AsideContent);
        }

        if (command.LoadsDump)
        {
            Loading.Begin(command.OperationId, command.Volume);
        }
    }

    private async Task LoadAsync(
        DiskPlace place, ContentSwap swap, RestoreCommand command, CancellationToken cancellationToken)
    {
        if (swap.Content != RestoreContent.Restored)
        {
            throw new BackupException($"{place.Aside} has been deleted");
        }

        using var disk = VolumeFiles.OpenDirectory(place.DownloadDirectory);
        await using var dump = File.OpenRead(Path.Combine(place.DownloadDirectory, BackupNames.DumpFile));
        command.Backup.Accounts = command.KeepsAccounts
            ? await OwnAccounts.StatementForAsync(place, cancellationToken)
            : "";
        Loading.Begin(command.OperationId, command.Volume);
        await commands.LoadAsync(command.Backup, dump, cancellationToken);
        Loading.End(command.OperationId);
        await VolumeFiles.SyncAsync(disk);
    }
}
