using System.CommandLine;
using Grpc.Core;
using SwarmOrleans.Cli.Commands.Stacks;
using SwarmOrleans.Compose.Stacks;
using SwarmOrleans.Contracts;
using StacksRpc = SwarmOrleans.Contracts.Stacks;

namespace SwarmOrleans.Cli.Commands.Projects;

/// <summary><c>swarmctl compose down</c>.</summary>
internal static class ComposeDownCommand
{
    public static Command Create(GlobalOptions globals, ProjectInput input)
    {
        var volumes = new Option<bool>("--volumes", "-v") { Description = "also delete the project's volumes on all nodes; external volumes and bound directories are kept" };
        var orphans = new Option<bool>("--remove-orphans") { Description = "no effect, accepted for Compose compatibility: all services of the stack are removed" };
        var command = new Command("down", "Remove the project's stack and wait until its tasks have stopped; volumes are kept") { volumes, orphans };
        command.SetAction(async (result, cancellationToken) =>
        {
            // The files say which volumes are the project's: one that it once created may be external by now.
            var project = result.GetValue(volumes) && input.HasFiles(result) ? (await input.OpenAsync(result, [], cancellationToken)).Read(readsContent: false) : null;
            var name = project?.Name ?? await input.ReadNameAsync(result, cancellationToken);
            var response = await RemoveStackAsync(globals, result, name, cancellationToken);
            await StackCommands.WaitForRemovalAsync(globals.Client(result), name, cancellationToken);
            if (result.GetValue(volumes))
            {
                response.Changes.AddRange(await RemoveVolumesAsync(globals.Connect(result), name, input.IsNamedOnly(result) ? null : project?.Stack, project?.Stack.ExternalVolumes ?? [], cancellationToken));
            }

            var kept = response.Changes.Where(c => c.Reason.Length > 0).Select(c => $"{c.Kind} {c.Name}").ToList();
            if (result.GetValue(volumes) && kept.Count == 0 && await ProjectMounts.FindRecordAsync(globals.Client(result), name, cancellationToken) is { } record)
            {
                await globals.Client(result).RemoveConfigAsync(new RemoveConfigRequest { ConfigId = record.Id }, cancellationToken: cancellationToken);
                response.Changes.Add(new StackChange { Action = StackChange.Types.Action.Remove, Kind = "config", Name = record.Spec.Annotations.Name, Id = record.Id });
            }

            globals.WriteResult(result, response, string.Join('\n', response.Changes.Select(StackReport.RemovalLine).DefaultIfEmpty($"Project {name} is not deployed.")));
            return kept.Count == 0 ? 0 : throw new CommandException($"cannot remove {string.Join(", ", kept)}");
        });
        return command;
    }

    private static async Task<RemoveStackResponse> RemoveStackAsync(GlobalOptions globals, ParseResult result, string name, CancellationToken cancellationToken)
    {
        try
        {
            return await new StacksRpc.StacksClient(globals.Connect(result)).RemoveStackAsync(new RemoveStackRequest { Name = name }, cancellationToken: cancellationToken);
        }
        catch (RpcException e) when (e.StatusCode == StatusCode.NotFound)
        {
            return new RemoveStackResponse();
        }
    }

    private static async Task<IReadOnlyList<StackChange>> RemoveVolumesAsync(
        CallInvoker invoker, string project, Stack? stack, IEnumerable<string> external, CancellationToken cancellationToken)
    {
        var client = new LocalVolumeControl.LocalVolumeControlClient(invoker);
        var listed = await client.ListLocalVolumesAsync(new ListLocalVolumesRequest { Details = true }, cancellationToken: cancellationToken);
        var declared = (stack?.Services ?? []).SelectMany(s => s.Task.Container.Mounts).Where(m => m.Type == Mount.Types.Type.Volume).Select(m => m.Source).ToHashSet(StringComparer.Ordinal);

        // Without its node's answer, a volume has no labels, and only its name suggests that it is the project's.
        var changes = listed.Volumes.Where(v => listed.Warnings.Count > 0 && v.Mountpoint.Length == 0 && v.Name.StartsWith($"{project}_", StringComparison.Ordinal) && !declared.Contains(v.Name))
            .Select(v => new StackChange { Action = StackChange.Types.Action.Keep, Kind = "volume", Name = $"{v.Name} on {v.NodeName}", Reason = "its node cannot be asked for its labels" }).ToList();
        foreach (var volume in listed.Volumes.Where(v => !external.Contains(v.Name) && (declared.Contains(v.Name) || IsLabelled(v))))
        {
            changes.Add(new StackChange { Action = StackChange.Types.Action.Remove, Kind = "volume", Name = $"{volume.Name} on {volume.NodeName}" });
            try
            {
                await client.RemoveLocalVolumeAsync(new LocalVolumeRequest { Volume = volume.Name, NodeId = volume.NodeId }, cancellationToken: cancellationToken);
            }
            catch (RpcException e) when (!cancellationToken.IsCancellationRequested)
            {
                (changes[^1].Action, changes[^1].Reason) = (StackChange.Types.Action.Keep, e.Status.Detail);
            }
        }

        return changes;

        bool IsLabelled(LocalVolume volume) =>
            (stack is null || volume.Labels.ContainsKey(ShippedArchive.SourceLabel)) && volume.Labels.TryGetValue(StackNames.StackLabel, out var owner) && owner == project;
    }
}
