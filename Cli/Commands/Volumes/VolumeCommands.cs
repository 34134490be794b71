using System.CommandLine;
using System.Globalization;
using SwarmOrleans.Cli.Commands.Secrets;
using SwarmOrleans.Cli.Contexts;
using SwarmOrleans.Cli.Objects;
using SwarmOrleans.Cli.Output;
using SwarmOrleans.Cli.Platform;
using SwarmOrleans.Contracts;
using Availability = SwarmOrleans.Contracts.VolumeSpec.Types.VolumeAvailability;
using ControlRpc = SwarmOrleans.Contracts.Control;
using Scope = SwarmOrleans.Contracts.VolumeAccessMode.Types.Scope;
using Sharing = SwarmOrleans.Contracts.VolumeAccessMode.Types.Sharing;

namespace SwarmOrleans.Cli.Commands.Volumes;

/// <summary><c>volume ls</c>, <c>create</c>, <c>inspect</c> and <c>rm</c> for cluster volumes.</summary>
internal static class VolumeCommands
{
    public static Command List(GlobalOptions globals) => ListCommand.Create<Volume>(
        globals,
        "volumes; in a pipe only cluster volumes, or local ones with --local",
        new TextTable("ID", "Name", "Group", "Driver", "Availability", "State"),
        async (result, cancellationToken) =>
        {
            var all = await globals.Client(result).ListVolumesAsync(new ListVolumesRequest(), cancellationToken: cancellationToken);
            return all.Volumes.OrderBy(v => v.Spec.Annotations.Name, StringComparer.Ordinal);
        },
        v => v.Id,
        v =>
        [
            v.Id,
            v.Spec.Annotations.Name,
            v.Spec.Group,
            v.Spec.Driver?.Name ?? "",
            Text.Upper(v.Spec.Availability),
            ClusterVolumeCommands.StateOf(v),
        ]);

    public static Command CreateVolume(GlobalOptions globals)
    {
        var name = new Argument<string>("NAME");
        var driver = new Option<string>("--driver", "-d") { Description = "volume driver", Required = true };
        var options = new Option<string[]>("--opts") { Description = "driver option, key=value" };
        var group = new Option<string>("--group") { Description = "volume group that mounts can refer to", DefaultValueFactory = _ => "" };
        var scope = new Option<string>("--scope") { Description = "access scope: single or multi (node)", DefaultValueFactory = _ => "single" };
        var sharing = new Option<string>("--sharing") { Description = "access sharing: none, readonly, onewriter or all", DefaultValueFactory = _ => "none" };
        var type = new Option<string>("--type") { Description = "access type: mount or block", DefaultValueFactory = _ => "mount" };
        var required = new Option<string?>("--required-bytes") { Description = "minimum capacity" };
        var limit = new Option<string?>("--limit-bytes") { Description = "maximum capacity" };
        var secrets = new Option<string[]>("--secret") { Description = "secret for the driver, key=SECRET" };
        var labels = Payloads.LabelOption();
        var command = new Command("create", "Create a cluster volume") { name, driver, options, group, scope, sharing, type, required, limit, secrets, labels };
        var storage = new VolumeStorageFlags(command);
        command.SetAction(async (result, cancellationToken) =>
        {
            var client = globals.Client(result);
            var spec = new VolumeSpec
            {
                Annotations = Payloads.Annotations(result.GetValue(name)!, result.GetValue(labels) ?? []),
                Group = result.GetValue(group),
                Driver = new Driver { Name = result.GetValue(driver) },
                AccessMode = AccessOf(result.GetValue(scope)!, result.GetValue(sharing)!, result.GetValue(type)!),
                CapacityRange = CapacityOf(result.GetValue(required), result.GetValue(limit)),
                Availability = Availability.Active,
            };
            foreach (var (key, value) in KeyValues.Parse("--opts", result.GetValue(options) ?? []))
            {
                spec.Driver.Options[key] = value;
            }

            storage.Apply(result, spec);
            await AddSecretsAsync(client, spec, result.GetValue(secrets) ?? [], cancellationToken);
            var created = (await client.CreateVolumeAsync(new CreateVolumeRequest { Spec = spec }, cancellationToken: cancellationToken)).Volume;
            created = await ClusterVolumeCommands.AwaitCreationAsync(globals, client, created, cancellationToken);
            globals.WriteResult(result, created, created.Id);
        });
        return command;
    }

    private static VolumeAccessMode AccessOf(string scope, string sharing, string type)
    {
        var mode = new VolumeAccessMode
        {
            Scope = scope switch
            {
                "single" => Scope.SingleNode,
                "multi" => Scope.MultiNode,
                _ => throw new CommandException($"--scope: \"{scope}\" must be single or multi"),
            },
            Sharing = sharing switch
            {
                "none" => Sharing.None,
                "readonly" => Sharing.ReadOnly,
                "onewriter" => Sharing.OneWriter,
                "all" => Sharing.All,
                _ => throw new CommandException($"--sharing: \"{sharing}\" must be none, readonly, onewriter or all"),
            },
        };
        switch (type)
        {
            case "mount":
                mode.Mount = new VolumeAccessMode.Types.MountVolume();
                return mode;
            case "block":
                mode.Block = new VolumeAccessMode.Types.BlockVolume();
                return mode;
            default:
                throw new CommandException($"--type: \"{type}\" must be mount or block");
        }
    }

    private static CapacityRange? CapacityOf(string? required, string? limit) => required is null && limit is null ? null : new CapacityRange
    {
        RequiredBytes = required is null ? 0 : Sizes.Parse("--required-bytes", required),
        LimitBytes = limit is null ? 0 : Sizes.Parse("--limit-bytes", limit),
    };

    private static async Task AddSecretsAsync(ControlRpc.ControlClient client, VolumeSpec spec, string[] texts, CancellationToken cancellationToken)
    {
        foreach (var (key, value) in KeyValues.Parse("--secret", texts))
        {
            spec.Secrets.Add(new VolumeSecret { Key = key, Secret = (await Lookup.SecretAsync(client, value, cancellationToken)).Id });
        }
    }

    public static Command Inspect(GlobalOptions globals)
    {
        return BatchCommand.Command(globals, "inspect", "Show details of cluster volumes or local ones", "VOLUME", async (result, name, cancellationToken) =>
        {
            var lookup = Lookup.VolumeAsync(globals.Client(result), name, cancellationToken);
            if (await Lookup.OrNullAsync(lookup) is null
                && await LocalVolumeListing.TryInspectAsync(globals, result, name, cancellationToken))
            {
                return;
            }

            var volume = await lookup;
            if (globals.IsJson(result))
            {
                globals.WriteJson(volume);
                return;
            }

            var spec = volume.Spec;
            var summary = Payloads.Describe(volume.Id, spec.Annotations, volume.Meta).Add("Group", spec.Group).Add("Driver", spec.Driver?.Name)
                .Add("Availability", Text.Upper(spec.Availability)).Add("Scope", spec.AccessMode?.Scope.ToString())
                .Add("Sharing", spec.AccessMode?.Sharing.ToString()).Add("Volume ID", volume.VolumeInfo?.VolumeId)
                .Add("Capacity", volume.VolumeInfo is { } info ? info.CapacityBytes.ToString(CultureInfo.InvariantCulture) : "")
                .Add("Being removed", volume.PendingDelete ? "yes" : "").Add("Error", volume.Error);
            VolumeStorageFlags.Describe(volume, summary);
            foreach (var status in volume.PublishStatus)
            {
                summary.Head("Published").Add("  Node", status.NodeId).Add("  State", status.State.ToString()).Add("  Message", status.Message);
            }

            summary.WriteTo(globals.Output);
        });
    }

    public static Command Remove(GlobalOptions globals)
    {
        var force = new Option<bool>("--force", "-f") { Description = "remove volumes without waiting for their driver" };
        var command = BatchCommand.Command(globals, "remove", "Remove cluster volumes, or local ones with --node", "VOLUME", async (result, name, cancellationToken) =>
        {
            var client = globals.Client(result);
            var volume = await Lookup.OrNullAsync(Lookup.VolumeAsync(client, name, cancellationToken))
                ?? throw new CommandException(
                    await LocalVolumeListing.ExplainRemovalAsync(globals, result, name, cancellationToken));
            var request = new RemoveVolumeRequest { VolumeId = volume.Id, Force = result.GetValue(force) };
            await client.RemoveVolumeAsync(request, cancellationToken: cancellationToken);
            globals.Output.WriteLine(volume.Id);
        });
        command.Aliases.Add("rm");
        command.Add(force);
        return command;
    }
}
