using Docker.DotNet;
using Google.Protobuf.WellKnownTypes;
using SwarmOrleans.Agent.Docker;
using SwarmOrleans.Agent.Volumes;
using SwarmOrleans.Contracts;
using SwarmOrleans.Contracts.Databases;
using Verb = SwarmOrleans.Contracts.RestoreCommand.Types.Verb;

namespace SwarmOrleans.Agent.Backups;

/// <summary>What an upgrade adds to the commands of a restore.</summary>
internal sealed class UpgradeAgent(
    VolumeAccess volumes, IBackupContainers tasks, ServerContainers servers, TaskCommands commands)
{
    private const int MaxCommandBytes = 256 << 20;

    public static async Task<UpgradeCommand> ReceiveAsync(NodeStream stream, CancellationToken cancellationToken)
    {
        using var bytes = new MemoryStream();
        while (await stream.ReadAsync(cancellationToken) is { } frame)
        {
            frame.WriteTo(bytes);
            if (bytes.Length > MaxCommandBytes)
            {
                throw new BackupException($"the service's secrets and configs exceed {MaxCommandBytes >> 20} MiB");
            }
        }

        bytes.Position = 0;
        return UpgradeCommand.Parser.ParseFrom(bytes);
    }

    public Task AnswerInspectionAsync(NodeStream stream, UpgradeCommand upgrade, CancellationToken cancellationToken)
    {
        return stream.RequestAsync<Empty>(ReplyAsync, cancellationToken);

        async Task ReplyAsync(CancellationToken stop)
        {
            var plan = new DatabaseUpgrade { Facts = (await InspectAsync(upgrade, stop)).Facts };
            await stream.SendAsync(new RestoreReply { Upgrade = plan }, stop);
        }
    }

    private async Task<Inspection> InspectAsync(UpgradeCommand upgrade, CancellationToken cancellationToken)
    {
        var shell = new ContainerShell((spec, stop) => tasks.ExecAsync(upgrade.Plan.TaskId, spec, stop));
        var script = new ServerScript(upgrade.Script, upgrade.Task.Spec.Container, shell);
        var inspection = await script.InspectAsync(cancellationToken);
        var facts = inspection.Facts;
        if (facts.Outputs.FirstOrDefault(HasData) is { } shared)
        {
            throw new BackupException($"{shared} has both its data and its socket or logs; move those elsewhere");
        }

        return inspection;

        bool HasData(string output) => facts.Directories.Any(path => DatabaseSpecs.IsWithin(path, output));
    }

    /// <summary>Runs before the swap's part of a command that is not outdated.</summary>
    public async Task RunAsync(
        RestoreCommand command, DiskPlace place, ContentSwap swap, CancellationToken cancellationToken)
    {
        if (command.Verb == Verb.PrepareUpgrade && !swap.IsStaged)
        {
            await place.RequireReplaceableAsync(cancellationToken);
            await place.CreateAsideAsync(cancellationToken);
            var empty = Directory.CreateDirectory(Path.Combine(place.DownloadDirectory, "empty"));
            await place.PutAsideAsync(empty.FullName, cancellationToken);
            swap.Stage();
        }

        if (command.Upgrade is not { Plan: not null } upgrade)
        {
            return;
        }

        await servers.RemoveAsync(command.OperationId);
        if (command.Verb is Verb.PrepareUpgrade or Verb.Install && swap.Content == RestoreContent.Former)
        {
            await ConvertAsync(upgrade, isRehearsal: command.Verb == Verb.PrepareUpgrade, cancellationToken);
        }
    }

    private async Task ConvertAsync(UpgradeCommand upgrade, bool isRehearsal, CancellationToken cancellationToken)
    {
        try
        {
            using var places = await StagedPlaces.OpenAsync(volumes, upgrade, cancellationToken);
            var conversion = new DataConversion(upgrade, places.ByVolume, servers, commands, volumes.Disks);
            if (!isRehearsal)
            {
                await conversion.ConvertAsync(cancellationToken);
                return;
            }

            UpgradeLayout.Fit(upgrade, await servers.PullAsync(upgrade, cancellationToken));
            await conversion.RehearseAsync(await InspectAsync(upgrade, cancellationToken), cancellationToken);
        }
        catch (Exception e) when (e is DockerApiException or HttpRequestException or TimeoutException)
        {
            // Unlike those, an IOException may be of the disk.
            await Errors.TranslateAsync(() => Task.FromException(e));
        }
    }
}
