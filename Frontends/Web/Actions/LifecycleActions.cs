using Grpc.Core;
using SwarmOrleans.Contracts;
using SwarmOrleans.Orchestration.Lifecycle;
using SwarmOrleans.Store;
using SwarmOrleans.Web.Stacks;
using SwarmOrleans.Web.Swarm;
using Command = SwarmOrleans.Contracts.ServiceCommand.Types.Action;

namespace SwarmOrleans.Web.Actions;

/// <summary>Stops and starts a service, as <c>swarmctl service stop</c> and <c>start</c> do.</summary>
internal sealed class LifecycleActions(SwarmClients swarm, StoreView view, Service service)
{
    private readonly ServiceSummary _summary = ServiceSummary.Of(service, view);

    // A stop also cancels a start that waits.
    public static bool OffersStop(ServiceSummary summary) =>
        CommandRules.Takes(summary.Service, Command.Stop)
        && !summary.HasCompleted
        && (!summary.Service.IsStopped() || summary.Service.PendingStart is not null);

    public static bool OffersStart(ServiceSummary summary)
    {
        var hasExited = summary.HasCompleted || summary.Tasks[TaskCondition.Stopped] > 0 || summary.HasGivenUp;
        var isDown = summary.Service.IsStopped() || (hasExited && summary.Service.Spec.Schedule is null);
        return isDown && CommandRules.Takes(summary.Service, Command.Start);
    }

    public OperatorAction Stop()
    {
        var count = _summary.LiveTasks.Count;
        var note = service.Spec.Schedule is null
            ? $"{count} running {(count == 1 ? "task" : "tasks")} would stop at once. "
                + "The service keeps its settings and named volumes, and stays stopped until it is started."
            : "The job's schedule stops until it is started.";
        var dependants = StackView.ServicesOf(view, _summary.Stack)
            .Where(other => !other.IsStopped() && other.Spec.DependsOn.Any(needed => needed.Service == _summary.Name))
            .Where(other => other.Owner == service.Owner);
        var routes = service.ActiveSpec().Routes.Where(route => route.IsForwarded);
        string[] warnings =
        [
            .. routes.Select(route => $"requests to {route.Name} will fail"),
            .. dependants.Select(other => $"{other.Spec.Annotations.Name} depends on it, and is not stopped with it"),
            .. _summary.DownNodes.Select(node => $"node {node} is down; a task there may run until the node returns"),
        ];
        return ActionOf(Command.Stop, $"stop {_summary.Name}", note, warnings);
    }

    public OperatorAction Start()
    {
        var note = service.Spec.Schedule is null
            ? "Tasks that are stopped, paused or have exited start again. Its dependencies are not started."
            : "The job runs on its schedule again.";
        var warnings = new List<string>();
        if (service.DependencyWait is { } wait)
        {
            warnings.Add($"it starts with its previous settings: {wait.Message}");
        }

        if (_summary.HasCompleted)
        {
            warnings.Add("it has completed, and will run again");
        }

        return ActionOf(Command.Start, $"start {_summary.Name}", note, warnings);
    }

    private OperatorAction ActionOf(Command command, string what, string note, IReadOnlyList<string> warnings) => new()
    {
        What = what,
        Result = "requested",
        Note = note,
        Warnings = warnings,
        ServiceId = service.Id,
        Next = $"/services/{service.Id}",
        Version = service.SpecVersion?.Index ?? 0,
        PlanAsync = async cancellationToken =>
        {
            await CheckAsync(command, cancellationToken);
            return [];
        },
        DoAsync = cancellationToken => SendAsync(command, cancellationToken),
    };

    private async Task SendAsync(Command command, CancellationToken cancellationToken)
    {
        var request = new ServiceCommandRequest { ServiceId = service.Id };
        if (command == Command.Stop)
        {
            await swarm.Lifecycle.StopServiceAsync(request, cancellationToken: cancellationToken);
            return;
        }

        await CheckAsync(command, cancellationToken);
        await swarm.Lifecycle.StartServiceAsync(request, cancellationToken: cancellationToken);
    }

    // The manager denies the read to another stack's deployer, who must not see the preview.
    private async Task CheckAsync(Command command, CancellationToken cancellationToken)
    {
        var request = new GetServiceRequest { ServiceId = service.Id };
        var stored = (await swarm.Control.GetServiceAsync(request, cancellationToken: cancellationToken)).Service;
        if (!CommandRules.Takes(stored, command))
        {
            throw Refusal(CommandRules.RefusalOf(stored));
        }

        var keepsPreviousSpec = stored is { DependencyWait.Failed: true, PreviousSpec: not null } && stored.IsStopped();
        if (command == Command.Start && stored.DependencyWait is { } wait && !keepsPreviousSpec)
        {
            throw Refusal($"cannot start {_summary.Name} by itself: {wait.Message}");
        }
    }

    private static RpcException Refusal(string reason) => new(new Status(StatusCode.FailedPrecondition, reason));
}
