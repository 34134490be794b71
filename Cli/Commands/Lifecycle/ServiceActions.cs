using System.CommandLine;
using Google.Protobuf.WellKnownTypes;
using SwarmOrleans.Cli.Contexts;
using SwarmOrleans.Cli.Platform;
using SwarmOrleans.Cli.Progress;
using SwarmOrleans.Cli.Projects;
using SwarmOrleans.Contracts;
using SwarmOrleans.Orchestration.Objects;
using SwarmOrleans.Orchestration.Lifecycle;
using Action = SwarmOrleans.Contracts.ServiceCommand.Types.Action;

namespace SwarmOrleans.Cli.Commands.Lifecycle;

/// <summary>What <c>stop</c>, <c>start</c> and <c>restart</c> do, in <c>compose</c> and in <c>service</c>.</summary>
internal sealed class ServiceActions(GlobalOptions globals, ParseResult result, Duration? stopTimeout)
{
    private readonly ServiceCommander _commander = new(globals, result) { StopTimeout = stopTimeout };

    /// <summary>Stops each service before those that it depends on.</summary>
    /// <param name="selected">The services to stop.</param>
    /// <param name="all">These and the others that dependencies may lead through.</param>
    /// <param name="cancellationToken">Cancels the operation.</param>
    public async Task StopAsync(
        IEnumerable<ServiceState> selected, IEnumerable<ServiceState> all, CancellationToken cancellationToken)
    {
        var services = selected.ToDictionary(state => state.Name, state => state.Service);
        foreach (var group in new DependencyGraph(all.Select(state => state.Service.Spec)).StopOrder(services.Keys))
        {
            await _commander.RunAsync(Action.Stop, group.Select(name => services[name]), cancellationToken);
        }
    }

    /// <summary>Starts the services that are down, or restarts all, each after those that it depends on.</summary>
    /// <exception cref="CommandException">A service has not reached the goal.</exception>
    public async Task StartAsync(
        Action action, IReadOnlyList<ServiceState> selected, WaitGoal goal, CancellationToken cancellationToken)
    {
        var manual = selected.Select(state => state.Service.Spec).Where(ExplicitStarts.Applies);
        StackReport.Warn(globals, manual.Select(ExplicitStarts.Describe));
        var held = selected.Where(state => KeepsPreviousSpec(action, state)).ToList();
        if (action == Action.Start)
        {
            RequireAwaitedDependencies(selected.Except(held), selected);
        }

        var services = selected.Except(held).Select(state => state.Service).ToList();
        var commanded = selected.Except(held).Where(state => TakesCommand(action, state)).ToList();
        if (action == Action.Start && commanded.Count > 0)
        {
            await _commander.StoreStartsAsync(commanded.Select(state => state.Service), services, cancellationToken);
        }

        var start = new OrderedStart(globals, result, _commander, services)
        {
            Display = StackDisplays.Of(globals, isQuiet: false, showsIdle: true),
            Unchanged = [.. services.Select(service => service.Id)],
            Migrations = [.. StackWait.JobsAmong(services.Select(service => service.Spec))],
            Goal = goal,
        };
        var failures = await start.RunAsync(action, commanded.ConvertAll(state => state.Name), cancellationToken);

        // Their rollout may wait for ever, and meanwhile they run their previous spec.
        await _commander.RunAsync(action, held.Select(state => state.Service), cancellationToken);
        var verb = action == Action.Start ? "starts" : "restarts";
        StackReport.Warn(
            globals,
            held.Select(s => $"{s.Name} {verb} with its previous spec, if any: {s.Service.DependencyWait.Message}"));
        var whole = $"{selected.Count} services";
        await new FailureReport(globals, result).ThrowIfAnyAsync(failures, whole, cancellationToken);
    }

    // A service that served until its stop must not stay down for a migration that has failed.
    private static bool KeepsPreviousSpec(Action action, ServiceState state) => action == Action.Restart
        ? state.Service.DependencyWait is not null
        : state.Service is { DependencyWait.Failed: true, PreviousSpec: not null } && state.Service.IsStopped();

    // The wait could not tell whether a service outside the selection will ever release the rollout.
    private static void RequireAwaitedDependencies(
        IEnumerable<ServiceState> started, IReadOnlyList<ServiceState> selected)
    {
        foreach (var state in started)
        {
            if (state.Service.DependencyWait is { } wait && selected.All(other => other.Name != wait.Service))
            {
                throw new CommandException($"cannot start {state.Name} by itself: {wait.Message}");
            }
        }
    }

    private static bool TakesCommand(Action action, ServiceState state)
    {
        if (Revivals.IsJob(state.Service.Spec))
        {
            return action == Action.Start && state.Service.IsStopped();
        }

        var isUp = !state.Service.IsStopped()
            && state.Latest.All(task => task.HasLiveContainer() && !TaskPhases.IsStranded(task));
        return action == Action.Restart || !isUp;
    }
}
