using System.CommandLine;
using SwarmOrleans.Cli.Commands.Lifecycle;
using SwarmOrleans.Cli.Commands.Volumes;
using SwarmOrleans.Cli.Contexts;
using SwarmOrleans.Cli.Objects;
using SwarmOrleans.Cli.Platform;
using SwarmOrleans.Cli.Progress;
using SwarmOrleans.Cli.Projects;
using SwarmOrleans.Contracts;
using Phase = SwarmOrleans.Contracts.ContainerLifecycle.Types.Phase;

namespace SwarmOrleans.Cli.Commands.Stacks;

/// <summary><c>swarmctl compose rm</c>.</summary>
internal sealed class ComposeRemoveCommand(GlobalOptions globals, ProjectInput input)
{
    private readonly Argument<string[]> _services = ProjectInput.ServicesArgument();
    private readonly Option<bool> _force = new("--force", "-f") { Description = "do not ask for confirmation" };
    private readonly Option<bool> _stop = new("--stop", "-s") { Description = "stop the services first" };
    private readonly Option<bool> _volumes = new("--volumes", "-v")
    {
        Description = "also delete their anonymous volumes",
    };

    public Command Create()
    {
        var command = new Command("rm", "Remove services whose containers have all stopped")
        {
            _services, _force, _stop, _volumes,
        };
        command.SetAction(RunAsync);
        return command;
    }

    /// <summary>Nothing of it runs, and nothing will until it is started.</summary>
    public static bool IsAtRest(ServiceState state)
    {
        var isScheduled = state.Service.Spec.Schedule is not null && !state.Service.IsStopped();
        if (isScheduled || state.Tasks.Any(IsActive))
        {
            return false;
        }

        return state.Service.IsStopped() || (state.Service.DependencyWait is null && state.Latest.Any());
    }

    private static bool IsActive(SwarmTask task) =>
        task.Status.State <= TaskState.Running
        && task.LivePhase() != Phase.Stopped
        && (task.ShouldRun() || task.Status.State >= TaskState.Starting);

    private async Task RunAsync(ParseResult result, CancellationToken cancellationToken)
    {
        var named = await input.KeysAsync(result, _services, cancellationToken);
        var project = await DeployedProject.ReadAsync(globals, input, result, named, cancellationToken);
        if (result.GetValue(_stop))
        {
            var stoppable = ComposeLifecycleCommands.Stoppable(globals, project.Select(named));
            await new ServiceActions(globals, result, null).StopAsync(stoppable, project.Services, cancellationToken);
            var services = await StackState.ReadAsync(globals.Connect(result), project.Name, cancellationToken);
            project = project with { Services = services };
        }

        var selected = project.Select(named);
        var stopped = selected.FindAll(IsAtRest);
        if (named.Length > 0 || result.GetValue(_stop))
        {
            StackReport.Warn(globals, selected.Except(stopped).Select(s => $"{s.Name} is kept: it has not stopped"));
        }

        if (stopped.Count > 0 && !result.GetValue(_force) && !await ConfirmAsync(stopped, cancellationToken))
        {
            await globals.Error.WriteLineAsync("Nothing was removed.");
            return;
        }

        await RemoveAsync(result, project, stopped, cancellationToken);
    }

    private async Task RemoveAsync(
        ParseResult result, DeployedProject project, List<ServiceState> stopped, CancellationToken cancellationToken)
    {
        var invoker = globals.Connect(result);
        var volumes = result.GetValue(_volumes) && stopped.Count > 0
            ? await ProjectVolumeRemoval.PrepareAsync(invoker, project.Name, null, isNamedOnly: true, cancellationToken)
            : null;
        var removal = new OrderedRemoval(globals, result, project) { DeletesVolumes = result.GetValue(_volumes) };
        var changes = await removal.RemoveServicesAsync(stopped, cancellationToken);
        if (volumes is not null)
        {
            volumes.Scope =
                volume => stopped.Exists(state => ProjectVolumeRemoval.IsAnonymousOf(state.Service, volume));
            await volumes.RunAsync(isStackGone: false, cancellationToken);
            changes.AddRange(volumes.Changes);
            StackReport.Warn(globals, volumes.Warnings);
        }

        ComposeDownCommand.Report(globals, result, changes, volumes?.Failures ?? [], "No stopped services.");
    }

    private async Task<bool> ConfirmAsync(List<ServiceState> stopped, CancellationToken cancellationToken)
    {
        await globals.Error.WriteAsync($"Remove {string.Join(", ", stopped.Select(state => state.Name))}? [y/N] ");
        using var reader = new StreamReader(globals.OpenInput());
        if (await reader.ReadLineAsync(cancellationToken) is not { } answer)
        {
            await globals.Error.WriteLineAsync();
            throw new CommandException("there is no answer on standard input; pass --force");
        }

        return answer.Trim().ToUpperInvariant() is "Y" or "YES";
    }
}
