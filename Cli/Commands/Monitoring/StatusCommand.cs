using System.CommandLine;
using Grpc.Core;
using SwarmOrleans.Cli.Contexts;
using SwarmOrleans.Cli.Output;
using SwarmOrleans.Cli.Platform;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.Cli.Commands.Monitoring;

/// <summary><c>swarmctl status</c>.</summary>
internal static class StatusCommand
{
    private const int ScreenProblems = 8;

    public static Command Create(GlobalOptions globals)
    {
        var stack = new Option<string>("--stack") { Description = "only show the problems of this stack" };
        var all = new Option<bool>("--all", "-a") { Description = $"show more than {ScreenProblems} problems" };
        const string Description =
            "Show a summary of the swarm and its problems. Exits with status 1 if there is one that is not advice, "
            + "or no leader";
        var command = new Command("status", Description) { stack, all };
        command.SetAction(async (result, cancellationToken) =>
        {
            globals.Manager.AcceptsOldManagers = true;
            var asking = AskAsync(globals.Connect(result), result.GetValue(stack) ?? "", cancellationToken);
            var response = await StatusDeadline.WaitAsync(asking, globals, cancellationToken);
            if (globals.IsJson(result))
            {
                globals.WriteJson(response);
            }
            else
            {
                var limit = result.GetValue(all) ? int.MaxValue : ScreenProblems;
                StatusReport.Write(response, limit, TimeProvider.System.GetUtcNow(), globals.Output);
            }

            return StatusReport.ExitStatusOf(response);
        });
        return command;
    }

    private static async Task<ListProblemsResponse> AskAsync(
        CallInvoker manager, string stack, CancellationToken cancellationToken)
    {
        var response = await ListAsync(manager, stack, cancellationToken);
        var knowsServices = response.Summary is not null && !StatusReport.IsStale(response.Summary);
        if (stack.Length > 0 && knowsServices)
        {
            await RequireStackAsync(new(manager), stack, cancellationToken);
        }

        return response;
    }

    // A misspelt name has no problems either.
    private static async Task RequireStackAsync(
        Contracts.Control.ControlClient client, string stack, CancellationToken cancellationToken)
    {
        var filters = new ListServicesRequest.Types.Filters { Labels = { ["com.docker.stack.namespace"] = stack } };
        var request = new ListServicesRequest { Filters = filters };
        var response = await client.ListServicesAsync(request, cancellationToken: cancellationToken);
        if (response.Services.Count == 0)
        {
            throw new CommandException($"--stack: stack {stack} has no services");
        }
    }

    private static async Task<ListProblemsResponse> ListAsync(
        CallInvoker manager, string stack, CancellationToken cancellationToken)
    {
        var request = new ListProblemsRequest { Stack = stack };
        return await new Problems.ProblemsClient(manager).ListProblemsAsync(request, null, null, cancellationToken);
    }
}
