using System.CommandLine;
using Grpc.Core;
using SwarmOrleans.Cli.Contexts;
using SwarmOrleans.Cli.Objects;
using SwarmOrleans.Cli.Platform;
using SwarmOrleans.Cli.Progress;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.Cli.Commands.Nodes;

/// <summary>Changes the specs of a command's nodes, after one forecast for all of them (NOD-5).</summary>
/// <param name="globals">The global options.</param>
/// <param name="result">The command line, of a command that <see cref="Command"/> has made.</param>
/// <param name="change">Edits the spec of the node with that name, or refuses to.</param>
internal sealed class NodeChange(GlobalOptions globals, ParseResult result, Action<string, NodeSpec> change)
{
    private const int MaxNamedTasks = 20;

    public string[] Names => result.GetValue<string[]>("NODE")!;

    public bool IsDryRun => result.GetValue<bool>("--dry-run");

    /// <summary>A command with the arguments and flags of every change. It has no action yet.</summary>
    public static Command Command(string verb, string description) => new(verb, description)
    {
        new Argument<string[]>("NODE") { Arity = ArgumentArity.OneOrMore },
        PlanOutput.DryRun(),
        new Option<bool>("--yes", "-y") { Description = "do not ask before a task leaves its data behind" },
    };

    /// <summary>Changes all named nodes, or shows the plan of that.</summary>
    public Task RunAsync(CancellationToken cancellationToken) =>
        IsDryRun ? PlanAsync(Names, movedServiceIds: [], cancellationToken) : ApplyAsync(Names, cancellationToken);

    /// <summary>Goes on after a node that cannot be changed, and fails at the end.</summary>
    public async Task ApplyAsync(IReadOnlyList<string> names, CancellationToken cancellationToken)
    {
        var forecast = await ForecastAsync(names, cancellationToken);
        if (forecast is not null)
        {
            Write(forecast);
            await ConfirmAsync(forecast, cancellationToken);
        }

        await BatchCommand.DoAsync(names, UpdateAsync, () => globals.Output.FlushAsync(cancellationToken));

        async Task UpdateAsync(string name)
        {
            var client = globals.Client(result);
            var updated = await NodeCommands.ChangeAsync(client, name, spec => change(name, spec), cancellationToken);
            if (forecast is null)
            {
                StackReport.Warn(globals, updated.Warnings);
            }
        }
    }

    /// <summary>Shows the plan, and fails as the change would. It never sends an update.</summary>
    /// <param name="names">The nodes.</param>
    /// <param name="movedServiceIds">The services that would have left with their volumes before.</param>
    /// <param name="cancellationToken">Cancels the operation.</param>
    public async Task PlanAsync(
        IReadOnlyList<string> names, List<string> movedServiceIds, CancellationToken cancellationToken)
    {
        var request = new PlanNodeUpdatesRequest();
        await BatchCommand.DoAsync(
            names, async name => request.Updates.Add(await UpdateOfAsync(name, cancellationToken)), WriteAsync);

        async Task WriteAsync()
        {
            if (request.Updates.Count == 0)
            {
                return;
            }

            var response = await globals.ExplainerClient(result)
                .PlanNodeUpdatesAsync(request, cancellationToken: cancellationToken);
            if (response.Refusals.Count < request.Updates.Count)
            {
                PlanOutput.WriteNodeUpdates(globals, result, response, movedServiceIds);
            }

            if (response.Refusals.Count > 0)
            {
                throw new CommandException(string.Join("\nError: ", response.Refusals));
            }
        }
    }

    private async Task<UpdateNodeRequest> UpdateOfAsync(string name, CancellationToken cancellationToken)
    {
        var node = await Lookup.NodeAsync(globals.Client(result), name, cancellationToken);
        var spec = node.Spec.Clone();
        change(name, spec);
        return new UpdateNodeRequest { NodeId = node.Id, Spec = spec };
    }

    // Null if the manager gives none. It then warns in its responses to the updates, or refuses them too.
    private async Task<PlanNodeUpdatesResponse?> ForecastAsync(
        IReadOnlyList<string> names, CancellationToken cancellationToken)
    {
        var request = new PlanNodeUpdatesRequest { OmitPlans = true };
        foreach (var name in names)
        {
            try
            {
                request.Updates.Add(await UpdateOfAsync(name, cancellationToken));
            }
            catch (CommandException)
            {
                // The update of this node fails in the same way, and reports it.
            }
        }

        try
        {
            var explainer = globals.ExplainerClient(result);
            return await explainer.PlanNodeUpdatesAsync(request, cancellationToken: cancellationToken);
        }
        catch (RpcException e) when (e.StatusCode == StatusCode.PermissionDenied)
        {
            return null;
        }
    }

    private void Write(PlanNodeUpdatesResponse forecast)
    {
        var tasks = forecast.DrainedTasks;
        if (tasks.Count > 0)
        {
            var more = tasks.Count > MaxNamedTasks ? $" and {tasks.Count - MaxNamedTasks} more" : "";
            globals.Error.WriteLine($"The drain will stop {string.Join(", ", tasks.Take(MaxNamedTasks))}{more}.");
        }

        StackReport.Warn(globals, forecast.Warnings);
    }

    private async Task ConfirmAsync(PlanNodeUpdatesResponse forecast, CancellationToken cancellationToken)
    {
        var canAsk = globals.Terminal is { HasInput: true, HasError: true };
        if (!forecast.LeavesData || !canAsk || result.GetValue<bool>("--yes"))
        {
            return;
        }

        await globals.Error.WriteAsync("Leave this data behind? [y/N] ");
        using var reader = new StreamReader(globals.OpenInput());
        var answer = await reader.ReadLineAsync(cancellationToken);
        if (answer?.Trim().ToUpperInvariant() is not ("Y" or "YES"))
        {
            throw new CommandException(
                "not confirmed; move the data first with \"swarmctl volume move\", or pass --yes to leave it");
        }
    }
}
