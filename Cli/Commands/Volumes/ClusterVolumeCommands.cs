using System.CommandLine;
using SwarmOrleans.Cli.Contexts;
using SwarmOrleans.Cli.Objects;
using SwarmOrleans.Cli.Platform;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.Cli.Commands.Volumes;

/// <summary><c>swarmctl volume update</c> and <c>detach</c>.</summary>
internal static class ClusterVolumeCommands
{
    private const int MaxPolls = 360;
    private const int MaxCreationPolls = 120;

    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(250);

    public static Command Update(GlobalOptions globals)
    {
        var availability = new Option<string>("--availability") { Description = "active, pause (no new tasks) or drain (also stop its tasks)", Required = true };
        availability.AcceptOnlyFromAmong("active", "pause", "drain");
        var command = BatchCommand.Command(globals, "update", "Change the availability of cluster volumes", "VOLUME", async (result, name, cancellationToken) =>
        {
            var client = globals.Client(result);
            var volume = await Lookup.VolumeAsync(client, name, cancellationToken);
            var spec = volume.Spec.Clone();
            spec.Availability = Enum.Parse<VolumeSpec.Types.VolumeAvailability>(result.GetValue(availability)!, ignoreCase: true);
            var updated = await SpecUpdates.RetryAsync(
                volume,
                v => v.Spec,
                () => Lookup.VolumeAsync(client, volume.Id, cancellationToken),
                version => client.UpdateVolumeAsync(new() { VolumeId = volume.Id, VolumeVersion = version, Spec = spec }, cancellationToken: cancellationToken));
            globals.WriteResult(result, updated.Volume, volume.Id);
        });
        command.Add(availability);
        return command;
    }

    public static Command Detach(GlobalOptions globals)
    {
        var node = new Option<string>("--node") { Description = "node that is down, or the ID of a removed one; power it off first, or data may be corrupted", Required = true };
        var command = BatchCommand.Command(globals, "detach", "Force cluster volumes off a lost node", "VOLUME", async (result, name, cancellationToken) =>
        {
            var client = globals.Client(result);
            var volume = await Lookup.VolumeAsync(client, name, cancellationToken);
            var nodeId = volume.StatusOn(result.GetValue(node)!)?.NodeId ?? (await Lookup.NodeAsync(client, result.GetValue(node)!, cancellationToken)).Id;
            await new VolumeAttachments.VolumeAttachmentsClient(globals.Connect(result))
                .DetachVolumeAsync(new DetachVolumeRequest { VolumeId = volume.Id, NodeId = nodeId }, cancellationToken: cancellationToken);
            globals.WriteResult(result, await DetachedAsync(client, volume.Id, nodeId, cancellationToken), volume.Id);
        });
        command.Add(node);
        return command;
    }

    /// <summary>Waits briefly for the plugin's first answer: the leader calls it in the background.</summary>
    public static async Task<Volume> AwaitCreationAsync(
        GlobalOptions globals,
        Contracts.Control.ControlClient client,
        Volume volume,
        CancellationToken cancellationToken)
    {
        var name = volume.Spec.Annotations.Name;
        var request = new ListNodesRequest { Filters = new() { Roles = { NodeRole.Manager } } };
        var managers = (await client.ListNodesAsync(request, cancellationToken: cancellationToken)).Nodes;
        var lacking = managers.Where(node => volume.PluginOn(node) is null).Select(Lookup.NameOf).ToList();
        if (lacking.Count > 0)
        {
            await globals.Error.WriteLineAsync(
                $"Warning: CSI plugin {volume.Spec.Driver.Name} is not reported by manager "
                + $"{string.Join(", ", lacking)}; check swarmctl volume inspect {name}");
        }

        if (lacking.Count == managers.Count)
        {
            return volume;
        }

        for (var poll = 0; poll < MaxCreationPolls && volume is { VolumeInfo: null, Error: "" }; poll++)
        {
            await Task.Delay(PollInterval, cancellationToken);
            var query = new GetVolumeRequest { VolumeId = volume.Id };
            volume = (await client.GetVolumeAsync(query, cancellationToken: cancellationToken)).Volume;
        }

        if (volume.IsRejected)
        {
            throw new CommandException(
                $"volume {name} was rejected: {volume.Error}; "
                + $"the leader retries until you run \"swarmctl volume rm {name}\"");
        }

        if (volume.VolumeInfo is null)
        {
            var cause = volume.Error.Length > 0 ? volume.Error : "its plugin has not answered";
            await globals.Error.WriteLineAsync(
                $"Warning: volume {name} is not created yet: {cause}; check swarmctl volume inspect {name}");
        }

        return volume;
    }

    /// <summary>How far its plugin has come with it.</summary>
    public static string StateOf(Volume volume) => volume switch
    {
        { PendingDelete: true } => "REMOVING",
        { VolumeInfo: not null } => "CREATED",
        { Error.Length: > 0 } => "FAILED",
        _ => "CREATING",
    };

    private static async Task<Volume> DetachedAsync(Contracts.Control.ControlClient client, string volumeId, string nodeId, CancellationToken cancellationToken)
    {
        for (var poll = 0; ; poll++)
        {
            var volume = (await client.GetVolumeAsync(new GetVolumeRequest { VolumeId = volumeId }, cancellationToken: cancellationToken)).Volume;
            if (volume.StatusOn(nodeId) is not { State: VolumePublishStatus.Types.State.PendingUnpublish } status)
            {
                return volume;
            }

            if (status.Message.Length > 0 || poll == MaxPolls)
            {
                var cause = status.Message.Length > 0 ? status.Message : "timed out";
                throw new CommandException($"volume {volume.Spec.Annotations.Name} is not detached yet: {cause}; the leader keeps retrying");
            }

            await Task.Delay(PollInterval, cancellationToken);
        }
    }
}
