using System.CommandLine;
using System.CommandLine.Invocation;
using Google.Protobuf.Collections;
using Grpc.Core;
using SwarmOrleans.Cli.Contexts;
using SwarmOrleans.Cli.Flags;
using SwarmOrleans.Cli.Objects;
using SwarmOrleans.Cli.Output;
using SwarmOrleans.Cli.Platform;
using SwarmOrleans.Contracts;
using SwarmOrleans.Utilities.Texts;

namespace SwarmOrleans.Cli.Commands.Volumes;

/// <summary>Adds local volumes to <c>volume ls</c>, <c>inspect</c> and <c>rm</c>.</summary>
internal static class LocalVolumeListing
{
    public static Command ExtendList(GlobalOptions globals, Command command)
    {
        var cluster = (AsynchronousCommandLineAction)command.Action!;
        command.SetAction((result, cancellationToken) =>
            globals.Terminal.HasOutput && !globals.IsJson(result) && !result.GetValue<bool>("--quiet")
                ? WriteAllAsync(globals, result, cluster, cancellationToken)
                : cluster.InvokeAsync(result, cancellationToken));
        var node = LocalVolumeClient.NodeOption("list the local volumes of this node");
        return Extend(command, [new Option<bool>("--local") { Description = "list the local volumes of all nodes" }, node], async (result, cancellationToken) =>
        {
            var isQuiet = result.GetValue<bool>("--quiet") && !globals.IsJson(result);
            var request = new ListLocalVolumesRequest { NodeId = await globals.NodeIdAsync(result, node, cancellationToken), Details = !isQuiet };
            var volumes = await ListAsync(globals, result, request, cancellationToken);
            if (globals.IsJson(result))
            {
                globals.WriteJson(volumes);
            }
            else if (isQuiet)
            {
                volumes.Select(v => v.Name).Distinct().ToList().ForEach(globals.Output.WriteLine);
            }
            else
            {
                WriteTable(globals, result, volumes);
            }
        });
    }

    public static Command ExtendInspect(GlobalOptions globals, Command command) =>
        ExtendBatch(globals, command, "inspect local volumes on this node", async (result, name, nodeId, cancellationToken) =>
        {
            var found = await ListAsync(globals, result, new ListLocalVolumesRequest { Volume = name, NodeId = nodeId, Details = true }, cancellationToken);
            var volume = found.Find(v => v.Name == name) ?? throw new CommandException($"local volume {name} not found on {result.GetValue<string>("--node")}");
            if (globals.IsJson(result))
            {
                globals.WriteJson(volume);
                return;
            }

            WriteSummary(globals.Output, volume);
        });

    /// <summary>Shows each node's local volume of this name. False if there is none.</summary>
    public static async Task<bool> TryInspectAsync(
        GlobalOptions globals, ParseResult result, string name, CancellationToken cancellationToken)
    {
        var request = new ListLocalVolumesRequest { Volume = name, Details = true };
        var volumes = (await ListLocalAsync(globals, result, request, cancellationToken))
            .FindAll(volume => volume.Name == name);
        if (globals.IsJson(result))
        {
            globals.WriteJson(volumes);
        }
        else
        {
            volumes.ForEach(volume => WriteSummary(globals.Output, volume));
        }

        return volumes.Count > 0;
    }

    /// <summary>Why a name that is no cluster volume's cannot be removed without <c>--node</c>.</summary>
    public static async Task<string> ExplainRemovalAsync(
        GlobalOptions globals, ParseResult result, string name, CancellationToken cancellationToken)
    {
        var request = new ListLocalVolumesRequest { Volume = name };
        var volumes = await ListLocalAsync(globals, result, request, cancellationToken);
        var flags = volumes.Where(volume => volume.Name == name).Select(volume => $"--node {volume.NodeName}").ToList();
        return flags.Count > 0
            ? $"volume {name} is a local volume; to delete its data, add {string.Join(" or ", flags)}"
            : $"volume {name} not found; a local volume needs --node";
    }

    public static Command ExtendRemove(GlobalOptions globals, Command command) =>
        ExtendBatch(globals, command, "delete local volumes on this node; one that a service claims needs --force", async (result, name, nodeId, cancellationToken) =>
        {
            var request = new LocalVolumeRequest { Volume = name, NodeId = nodeId, Force = result.GetValue<bool>("--force") };
            await globals.LocalVolumes(result).RemoveLocalVolumeAsync(request, cancellationToken: cancellationToken);
            globals.Output.WriteLine(name);
        });

    // Without sizes, for which every node would have to answer.
    private static async Task WriteAllAsync(
        GlobalOptions globals, ParseResult result, AsynchronousCommandLineAction cluster, CancellationToken stop)
    {
        var local = await ListLocalAsync(globals, result, new ListLocalVolumesRequest(), stop);
        if (local.Count > 0)
        {
            WriteTable(globals, result, local);
            if ((await globals.Client(result).ListVolumesAsync(new(), cancellationToken: stop)).Volumes.Count == 0)
            {
                return;
            }

            globals.Output.WriteLine();
            globals.Output.WriteLine("Cluster volumes:");
        }

        await cluster.InvokeAsync(result, stop);
    }

    private static async Task<List<LocalVolume>> ListLocalAsync(
        GlobalOptions globals, ParseResult result, ListLocalVolumesRequest request, CancellationToken stop)
    {
        var client = new LocalVolumeControl.LocalVolumeControlClient(globals.Connect(result));
        return [.. (await client.ListLocalVolumesAsync(request, cancellationToken: stop)).Volumes];
    }

    private static void WriteTable(GlobalOptions globals, ParseResult result, List<LocalVolume> volumes)
    {
        var table = new TextTable("Name", "Node", "State", "Size", "Claimed By", "Used By", "Note");
        volumes.ForEach(v => table.Add(
            v.Name, globals.ShowsIds(result) ? v.NodeId : v.NodeName, StateOf(v), SizeOf(v),
            Short(v.Claims), Short(v.Users), v.Note));
        table.WriteTo(globals.Output);
    }

    private static void WriteSummary(TextWriter output, LocalVolume volume) => new Summary()
        .Add("Name", volume.Name).Add("Node", volume.NodeName).Add("State", StateOf(volume))
        .Add("Note", volume.Note).Add("Size", SizeOf(volume)).Add("Mountpoint", volume.Mountpoint)
        .Add("Claimed by", string.Join(", ", volume.Claims)).Add("Used by", string.Join(", ", volume.Users))
        .Add("Labels", string.Join(", ", volume.Labels.Select(l => $"{l.Key}={l.Value}").Order(StringComparer.Ordinal)))
        .WriteTo(output);

    private static string StateOf(LocalVolume volume) =>
        volume.Problem.Length > 0 ? "SUSPECT" : Text.Upper(volume.State);

    private static Command ExtendBatch(GlobalOptions globals, Command command, string description, Func<ParseResult, string, string, CancellationToken, Task> act)
    {
        var node = LocalVolumeClient.NodeOption(description);
        return Extend(command, [node], async (result, cancellationToken) =>
        {
            var nodeId = await globals.NodeIdAsync(result, node, cancellationToken);
            await BatchCommand.DoAsync(result.GetValue<string[]>("VOLUME")!, name => act(result, name, nodeId, cancellationToken), () => globals.Output.FlushAsync(cancellationToken));
        });
    }

    private static Command Extend(Command command, Option[] options, Func<ParseResult, CancellationToken, Task> local)
    {
        var cluster = (AsynchronousCommandLineAction)command.Action!;
        Array.ForEach(options, command.Add);
        command.SetAction((result, cancellationToken) => Array.Exists(options, o => o is Option<bool> flag ? result.GetValue(flag) : SpecFlags.IsGiven(result, o))
            ? local(result, cancellationToken)
            : cluster.InvokeAsync(result, cancellationToken));
        return command;
    }

    private static async Task<List<LocalVolume>> ListAsync(GlobalOptions globals, ParseResult result, ListLocalVolumesRequest request, CancellationToken cancellationToken) =>
        [.. (await globals.LocalVolumes(result)
            .ListLocalVolumesAsync(request, cancellationToken: cancellationToken)).Volumes];

    private static string SizeOf(LocalVolume volume) => volume.HasSizeBytes ? ByteSize.Format(volume.SizeBytes) : "";

    private static string Short(RepeatedField<string> names) => string.Join(", ", names.Take(3)) + (names.Count > 3 ? $" and {names.Count - 3} more" : "");
}
