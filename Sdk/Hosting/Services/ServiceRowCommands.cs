using SwarmOrleans.Hosting.Commands;

namespace SwarmOrleans.Hosting.Services;

/// <summary>The dashboard's commands on a service. They succeed when its tasks run.</summary>
internal sealed class ServiceRowCommands(ServiceResource resource, Swarmctl swarmctl, TimeProvider time)
{
    private const string Replicas = "replicas";

    // The dashboard does not offer a command again while it runs.
    private static readonly TimeSpan Timeout = TimeSpan.FromMinutes(1);

    public void AddTo(IResourceBuilder<ServiceResource> builder)
    {
        builder.WithCommand("scale", "Scale", ScaleAsync, new CommandOptions
        {
            IconName = "ArrowAutofitHeight",
            Description = "Changes the number of replicas.",
            IsHighlighted = true,
            Arguments = [new() { Name = Replicas, Label = "Replicas", InputType = InputType.Number, Required = true }],
            UpdateState = _ => StateOf(resource.Service is { PendingDelete: false, Spec.Replicated: not null }),
        });
        builder.WithCommand("restart", "Restart", RestartAsync, new CommandOptions
        {
            IconName = "ArrowCounterclockwise",
            Description = "Restarts all of its tasks at once.",
            UpdateState = _ => StateOf(resource.Service is { PendingDelete: false } it && !ServiceSnapshots.IsJob(it)),
        });
    }

    private static ResourceCommandState StateOf(bool isPossible) =>
        isPossible ? ResourceCommandState.Enabled : ResourceCommandState.Hidden;

    private Task<ExecuteCommandResult> ScaleAsync(ExecuteCommandContext context) => RunAsync(
        name => ["scale", "--detach=false", "--quiet", $"{name}={context.Arguments.GetString(Replicas)}"],
        context.CancellationToken);

    private Task<ExecuteCommandResult> RestartAsync(ExecuteCommandContext context) =>
        RunAsync(name => ["restart", name], context.CancellationToken);

    private async Task<ExecuteCommandResult> RunAsync(
        Func<string, string[]> argumentsFor, CancellationToken cancellationToken)
    {
        if (resource.Service?.Spec.Annotations.Name is not { } name)
        {
            return CommandResults.Failure("The service has been removed.");
        }

        using var timeout = new CancellationTokenSource(Timeout, time);
        using var ending = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken, timeout.Token);
        try
        {
            var (succeeded, _, error) = await swarmctl.CaptureAsync(["service", .. argumentsFor(name)], ending.Token);
            if (!succeeded)
            {
                return CommandResults.Failure(error);
            }

            return error.Length > 0 ? Swarmctl.Shown(error) : CommandResults.Success();
        }
        catch (OperationCanceledException) when (timeout.IsCancellationRequested)
        {
            return CommandResults.Failure(
                $"{name} is not ready after {Timeout.TotalSeconds} s; \"swarmctl service explain {name}\" says why.");
        }
    }
}
