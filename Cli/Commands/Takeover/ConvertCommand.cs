using System.CommandLine;
using SwarmOrleans.Cli.Contexts;
using SwarmOrleans.Cli.Objects;
using SwarmOrleans.Cli.Platform;
using SwarmOrleans.Contracts;
using ControlClient = SwarmOrleans.Contracts.Control.ControlClient;

namespace SwarmOrleans.Cli.Commands.Takeover;

/// <summary><c>swarmctl node convert</c>.</summary>
internal sealed class ConvertCommand(GlobalOptions globals, ControlClient client, Cluster cluster, TimeSpan timeout)
{
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(500);

    public static Command Create(GlobalOptions globals)
    {
        var services = new Option<string[]>("--service") { Description = "convert only this service's group now; run the command again for the others" };
        var dryRun = new Option<bool>("--dry-run") { Description = "only show the plan" };
        var yes = new Option<bool>("--yes", "-y") { Description = "do not ask for confirmation" };
        var timeout = new Option<string>("--timeout") { Description = "how long to wait for a group to stop, and to start", DefaultValueFactory = _ => "5m" };
        var command = new Command("convert", "Move all services from Docker engines that are nodes to the swarmd agents on the same machines. Restarts their tasks") { services, dryRun, yes, timeout };
        command.SetAction(async (result, cancellationToken) =>
        {
            var (client, limit) = (globals.Client(result), Compose.Grammars.Durations.Parse(timeout.Name, result.GetValue(timeout)!).ToTimeSpan());
            var convert = new ConvertCommand(globals, client, await Lookup.ClusterAsync(client, "default", cancellationToken), limit);
            var plan = await convert.PlanAsync(cancellationToken);
            var chosen = await convert.ChooseAsync(plan, result.GetValue(services) ?? [], cancellationToken);
            convert.Show(plan, chosen);
            if (!result.GetValue(dryRun))
            {
                await (result.GetValue(yes) ? Task.CompletedTask : convert.ConfirmAsync(plan, cancellationToken));
                await convert.RunAsync(plan, chosen, cancellationToken);
            }
        });
        return command;
    }

    private static string Names(ConversionGroup group) => string.Join(", ", group.Services.Select(ConversionPlan.NameOf));

    private static bool IsRunning(SwarmTask task) =>
        task is { Status.State: TaskState.Running, DesiredState: TaskState.Running, Lost: false };

    private async Task<ConversionPlan> PlanAsync(CancellationToken cancellationToken)
    {
        var plan = new ConversionPlan(
            (await client.ListNodesAsync(new ListNodesRequest(), cancellationToken: cancellationToken)).Nodes,
            (await client.ListServicesAsync(new ListServicesRequest(), cancellationToken: cancellationToken)).Services,
            (await client.ListNetworksAsync(new ListNetworksRequest(), cancellationToken: cancellationToken)).Networks,
            (await client.ListTasksAsync(new ListTasksRequest(), cancellationToken: cancellationToken)).Tasks,
            cluster);
        return cluster.Conversion is not null || plan.Engines.Any(n => !n.IsDrained()) ? plan : throw new CommandException("nothing to convert: no Docker engine takes tasks as a node of this swarm");
    }

    private async Task<List<ConversionGroup>> ChooseAsync(ConversionPlan plan, string[] names, CancellationToken cancellationToken)
    {
        var ids = cluster.Conversion?.StoppedServiceIds.ToHashSet() ?? [];
        foreach (var name in names)
        {
            var id = (await Lookup.ServiceAsync(client, name, cancellationToken)).Id;
            ids.Add(plan.Groups.Any(g => g.Services.Any(s => s.Id == id)) ? id : throw new CommandException($"--service: {name} already runs on the agents"));
        }

        return [.. plan.Groups.Where(g => names.Length == 0 || g.Services.Any(s => ids.Contains(s.Id)))];
    }

    private void Show(ConversionPlan plan, List<ConversionGroup> chosen)
    {
        var output = globals.Output;
        output.WriteLine($"The agents on {string.Join(", ", plan.Engines.Select(Lookup.NameOf))} get their engines' labels and availability.");
        output.WriteLine("Groups move one at a time. Each is interrupted: all its tasks stop before any starts again.");
        foreach (var (index, group) in chosen.Index())
        {
            output.WriteLine();
            output.WriteLine($"Group {index + 1}{(group.Networks.Count == 0 ? "" : $", on {string.Join(", ", group.Networks.Select(n => n.Spec.Annotations.Name))}")}:");
            group.Services.ToList().ForEach(service => output.WriteLine($"  {plan.Describe(service)}"));
        }

        output.WriteLine();
        if (plan.Blockers.Count > 0)
        {
            plan.Blockers.ToList().ForEach(blocker => output.WriteLine($"Blocker: {blocker}"));
            throw new CommandException("cannot convert until the blockers are resolved; nothing was changed");
        }
    }

    private async Task ConfirmAsync(ConversionPlan plan, CancellationToken cancellationToken)
    {
        await globals.Output.WriteAsync("Continue? [y/N] ");
        using var input = new StreamReader(globals.OpenInput());
        if ((await input.ReadLineAsync(cancellationToken))?.Trim().ToLowerInvariant() is not ("y" or "yes"))
        {
            throw new CommandException("not confirmed, so nothing was changed; answer y, or use --yes");
        }

        // A service that the plan does not know would leave the engines at once.
        var now = await PlanAsync(cancellationToken);
        if (now.Blockers.Count > 0 || !now.Groups.Select(Names).SequenceEqual(plan.Groups.Select(Names)))
        {
            throw new CommandException("the swarm has changed since the plan was shown; nothing was changed, run the command again");
        }
    }

    private async Task RunAsync(ConversionPlan plan, List<ConversionGroup> chosen, CancellationToken cancellationToken)
    {
        var (engines, waiting) = (plan.Engines.Select(n => n.Id).ToHashSet(), plan.Groups.SelectMany(g => g.Services).Select(s => s.Id).ToList());
        foreach (var group in chosen)
        {
            var ids = group.Services.Select(s => s.Id).ToList();
            var isResumed = cluster.Conversion?.StoppedServiceIds.Any(ids.Contains) == true;
            var before = (await TasksAsync(ids, cancellationToken))
                .Where(t => t.JobIteration is null && (IsRunning(t) || (isResumed && t.DesiredState == TaskState.Ready))).CountBy(t => t.ServiceId).ToList();
            waiting.RemoveAll(ids.Contains);
            await globals.Output.WriteLineAsync($"Stopping {Names(group)}...");
            await SetAsync(new Conversion { WaitingServiceIds = { waiting }, StoppedServiceIds = { ids } }, cancellationToken);
            await UntilAsync(ids, "stopped", tasks => tasks.Where(t => engines.Contains(t.NodeId) && ConversionPlan.IsLive(t)).Select(t => t.ServiceId), group, cancellationToken);
            await globals.Output.WriteLineAsync($"Starting {Names(group)}...");
            await SetAsync(new Conversion { WaitingServiceIds = { waiting } }, cancellationToken);
            await UntilAsync(
                ids,
                "started",
                tasks => before.Where(b => tasks.Count(t => t.ServiceId == b.Key && IsRunning(t)) < b.Value).Select(b => b.Key),
                group,
                cancellationToken);
        }

        if (waiting.Count > 0)
        {
            await globals.Output.WriteLineAsync($"{plan.Groups.Count - chosen.Count} of {plan.Groups.Count} groups still run on the engines. New services go to the agents.");
            return;
        }

        await (chosen.Count == 0 ? SetAsync(new Conversion(), cancellationToken) : Task.CompletedTask);
        await globals.Output.WriteLineAsync("All services have moved to the agents, and the engines' nodes are drained. On each machine run docker swarm leave, and then:");
        await globals.Output.WriteLineAsync($"  swarmctl node remove {string.Join(' ', plan.Engines.Select(n => n.Id))}");
    }

    private async Task SetAsync(Conversion conversion, CancellationToken cancellationToken) =>
        await client.UpdateClusterAsync(new UpdateClusterRequest { ClusterId = cluster.Id, Conversion = conversion }, cancellationToken: cancellationToken);

    private async Task<IReadOnlyList<SwarmTask>> TasksAsync(List<string> serviceIds, CancellationToken cancellationToken) =>
        (await client.ListTasksAsync(new ListTasksRequest { Filters = new() { ServiceIds = { serviceIds } } }, cancellationToken: cancellationToken)).Tasks;

    private async Task UntilAsync(List<string> ids, string goal, Func<IReadOnlyList<SwarmTask>, IEnumerable<string>> findLate, ConversionGroup group, CancellationToken cancellationToken)
    {
        var begin = TimeProvider.System.GetTimestamp();
        while (findLate(await TasksAsync(ids, cancellationToken)).ToHashSet() is { Count: > 0 } late)
        {
            if (TimeProvider.System.GetElapsedTime(begin) > timeout)
            {
                throw new CommandException(
                    $"{string.Join(", ", group.Services.Where(s => late.Contains(s.Id)).Select(ConversionPlan.NameOf))}: not {goal} within --timeout; see swarmctl service explain. This command continues with any remaining groups");
            }

            await TimeProvider.System.DelayAsync(PollInterval, cancellationToken);
        }
    }
}
