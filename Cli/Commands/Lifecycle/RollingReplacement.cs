using System.CommandLine;
using SwarmOrleans.Cli.Contexts;
using SwarmOrleans.Cli.Objects;
using SwarmOrleans.Cli.Platform;
using SwarmOrleans.Cli.Progress;
using SwarmOrleans.Cli.Projects;
using SwarmOrleans.Contracts;
using SwarmOrleans.Orchestration.Assessing;
using SwarmOrleans.Orchestration.Objects;
using State = SwarmOrleans.Contracts.UpdateStatus.Types.UpdateState;

namespace SwarmOrleans.Cli.Commands.Lifecycle;

/// <summary><c>compose restart --rolling</c>: a forced update of each deployed service, in dependency order.</summary>
internal sealed class RollingReplacement(GlobalOptions globals, ParseResult result, DeployedProject project)
{
    private readonly IStackDisplay _display = StackDisplays.Of(globals, isQuiet: false);

    public async Task RunAsync(List<ServiceState> selected, CancellationToken cancellationToken)
    {
        var migrations = StackWait.JobsAmong(project.Services.Select(state => state.Service.Spec)).ToHashSet();
        var skipped = selected.FindAll(
            state => state.Service.IsStopped() || state.Progress.HasCompleted || migrations.Contains(state.Name));
        var left = selected.Except(skipped).ToList();
        if (left.Find(state => IsInUpdate(state.Service)) is { } busy)
        {
            throw new CommandException(
                $"cannot restart {busy.Name}: its update has not ended; see \"swarmctl service explain {busy.Name}\"");
        }

        StackReport.Warn(
            globals, skipped.Select(state => $"{state.Name} is stopped or runs only once, and is not restarted"));
        try
        {
            foreach (var group in project.Graph.StartOrder(left.ConvertAll(state => state.Name)))
            {
                var states = project.Named(group);

                // An earlier update may have waited for the dependencies that have just been restarted.
                if (states.FindAll(state => state.Service.DependencyWait is not null) is [_, ..] pending)
                {
                    await GuardedWaitAsync(pending, cancellationToken);
                }

                foreach (var state in states)
                {
                    await ForceUpdateAsync(state, cancellationToken);
                    left.Remove(state);
                }

                await GuardedWaitAsync(states, cancellationToken);
            }
        }
        finally
        {
            StackReport.Warn(globals, left.Select(state => $"{state.Name} was not restarted"));
        }
    }

    // A forced update would spread a spec that has failed, or is still on trial.
    private static bool IsInUpdate(Service service) => service
        is { Canary: not null }
        or { UpdateStatus.State: State.Paused or State.RollbackStarted }
        or { UpdateStatus.State: State.Updating, DependencyWait: null };

    private async Task ForceUpdateAsync(ServiceState state, CancellationToken cancellationToken)
    {
        var request = new UpdateServiceRequest
        {
            ServiceId = state.Service.Id,
            Spec = state.Service.Spec.Clone(),
            MonitorsWholeRollout = true,
            Intent = ChangeIntent.Update,
        };
        request.Spec.Task.ForceUpdate++;
        var update = request.Spec.Update ?? new UpdateConfig { Parallelism = 1 };
        var isAllAtOnce = update.Parallelism == 0 || update.Parallelism >= state.Progress.Wanted;
        if (isAllAtOnce && update.Order != UpdateConfig.Types.UpdateOrder.StartFirst)
        {
            StackReport.Warn(globals, [$"{state.Name} is down until its new tasks are ready: no other replica serves"]);
        }

        await globals.Client(result).UpdateAsync(state.Service, request, cancellationToken);
        _display.Begin(state.Name, "Restarting", globals.IsJson(result) ? globals.Error : globals.Output);
    }

    private async Task GuardedWaitAsync(List<ServiceState> states, CancellationToken cancellationToken)
    {
        var lookup = new StackScope(project.Name, IsProject: true).Command("ps");
        await WaitGuard.RunAsync(
            globals, "the restart", lookup, () => WaitAsync(states, cancellationToken), cancellationToken);
    }

    private async Task WaitAsync(List<ServiceState> states, CancellationToken cancellationToken)
    {
        var reader = new AssessmentReader(globals.Connect(result));
        var wait = new StackWait(reader.ReadAsync, _display, TimeProvider.System);
        var ids = states.ConvertAll(state => state.Service.Id);
        var failures = (await wait.RunAsync(ids, cancellationToken)).ToList();
        _display.End();
        foreach (var assessment in await reader.ReadAsync(ids, cancellationToken))
        {
            var name = assessment.Service.Spec.Annotations.Name;
            if (assessment.Service.DependencyWait is not null)
            {
                wait.Warnings.Add($"the update of {name} stays pending, and goes on once its dependencies are ready");
            }
            else if (new RolloutProgress(assessment).Exited is { } task && !failures.Exists(f => f.Service == name))
            {
                failures.Add(new ServiceFailure(name, "it was running, and a new task has exited", task));
            }
        }

        StackReport.Warn(globals, wait.Warnings);
        await new FailureReport(globals, result)
            .ThrowIfAnyAsync(failures, $"{states.Count} services", cancellationToken);
    }
}
