using System.CommandLine;
using Grpc.Core;
using SwarmOrleans.Cli.Commands.Stacks;
using SwarmOrleans.Contracts;
using StacksRpc = SwarmOrleans.Contracts.Stacks;

namespace SwarmOrleans.Cli.Commands.Projects;

/// <summary><c>swarmctl compose down</c>.</summary>
internal static class ComposeDownCommand
{
    public static Command Create(GlobalOptions globals, ProjectInput input)
    {
        var volumes = new Option<bool>("--volumes", "-v") { Description = "also delete the project's volumes on all nodes; external volumes and the data of bind mounts are kept" };
        var orphans = new Option<bool>("--remove-orphans") { Description = "no effect, accepted for Compose compatibility: all services of the stack are removed" };
        var command = new Command("down", "Remove the project's stack and wait until its tasks have stopped; volumes are kept") { volumes, orphans };
        command.SetAction(async (result, cancellationToken) =>
        {
            // The files say which volumes are the project's: one that it once created may be external by now.
            var project = result.GetValue(volumes) && input.HasFiles(result) ? (await input.OpenAsync(result, [], cancellationToken)).Read(readsContent: false) : null;
            var name = project?.Name ?? await input.ReadNameAsync(result, cancellationToken);
            var removal = result.GetValue(volumes)
                ? await ProjectVolumeRemoval.PrepareAsync(globals.Connect(result), name, project, input.IsNamedOnly(result), cancellationToken)
                : null;
            var response = await RemoveStackAsync(globals, result, name, cancellationToken);
            await StackCommands.WaitForRemovalAsync(globals.Client(result), name, cancellationToken);
            var failures = response.Changes.Where(c => c.Reason.Length > 0).ToList();
            if (removal is not null)
            {
                await removal.RunAsync(isStackGone: failures.Count == 0, cancellationToken);
                response.Changes.AddRange(removal.Changes);
                failures.AddRange(removal.Failures);
                StackReport.Warn(globals, removal.Warnings);
            }

            var kept = failures.ConvertAll(c => $"{c.Kind} {c.Name}");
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
}
