using System.CommandLine;
using Google.Protobuf.WellKnownTypes;
using SwarmOrleans.Cli.Commands.Stacks;
using SwarmOrleans.Cli.Progress;
using SwarmOrleans.Compose.Projects;
using SwarmOrleans.Compose.Stacks;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.Cli.Commands.Projects;

/// <summary><c>swarmctl compose up</c>.</summary>
internal sealed class ComposeUpCommand(GlobalOptions globals, ProjectInput input)
{
    private const string ExternalKey = "volumes.external";

    private static readonly TimeSpan RegistryTimeout = TimeSpan.FromSeconds(5);

    private readonly Argument<string[]> _services = ComposeCommands.ServicesArgument();
    private readonly Option<bool> _orphans = new("--remove-orphans") { Description = "remove services that are no longer in the Compose files" };
    private readonly Option<bool> _recreate = new("--force-recreate") { Description = "replace the tasks of the named services, or of all, even if nothing has changed" };
    private readonly Option<bool> _ship = new("--ship") { Description = "copy the sources of relative bind mounts to the cluster even if a node has the project directory" };
    private readonly Option<bool> _relocate = new("--relocate-mounts") { Description = "let bind mounts change their kind or node; their data is not moved" };
    private readonly Option<bool> _build = new("--build") { Description = "build images even if the local engine has them" };
    private readonly StackDeployment _deployment = new(globals, resolveImage: "always");

    public Command Create()
    {
        var command = new Command("up", "Deploy or update the project, and wait until it has converged") { _services, _build, _orphans, _recreate, _ship, _relocate };
        _deployment.AddTo(command);
        command.SetAction(RunAsync);
        return command;
    }

    private async Task<int> RunAsync(ParseResult result, CancellationToken cancellationToken)
    {
        var named = result.GetValue(_services)!;
        var project = await ReadAsync(result, named, cancellationToken);
        var client = globals.Client(result);
        await CapabilityCheck.RequireAsync(client, [NodeCapabilities.Projects], cancellationToken);
        if (!input.IgnoredKeys(result).Contains(ExternalKey) && await ExternalVolumes.FindMissingAsync(globals.Connect(result), project.Stack, cancellationToken) is [var missing, ..])
        {
            throw new CommandException($"{missing}, or pass --ignore {ExternalKey} if a volume plugin or stock engine has it");
        }

        var deployed = await StackState.ReadAsync(client, await StackCommands.ServicesOfAsync(client, project.Name, leaving: false, cancellationToken), cancellationToken);
        var mounts = new ProjectMounts(globals, result, project, deployed) { Ships = result.GetValue(_ship), Relocates = result.GetValue(_relocate) };
        var (stack, notes) = await mounts.PlanAsync(cancellationToken);
        var selected = project.Services.Selected.Select(s => StackNames.Scoped(project.Name, s)).ToHashSet(StringComparer.Ordinal);
        stack = stack with { Services = [.. stack.Services.Where(s => selected.Contains(s.Annotations.Name))] };

        var request = await _deployment.RequestAsync(result, project.Name, stack, cancellationToken);
        await new ProjectImages(globals, result) { Rebuilds = result.GetValue(_build) }.PinAsync(project.Builds, request, cancellationToken);
        request.Prune = result.GetValue(_orphans);
        request.ResolveTimeout = Duration.FromTimeSpan(RegistryTimeout);
        request.RetainedServices.AddRange(project.Services.All.Select(s => StackNames.Scoped(project.Name, s)));
        request.RecreatedServices.AddRange(!result.GetValue(_recreate) ? [] : named.Length > 0 ? named.Select(s => StackNames.Scoped(project.Name, s)) : selected);
        request.RecreatedServices.AddRange(deployed.Where(s => s.HasStopped).Select(s => s.Service.Spec.Annotations.Name));
        request.RestartLinks.AddRange(ProjectLinks.RestartLinksOf(project.Name, project.Model));
        StackReport.Warn(globals, WarningsOf(request, deployed));
        return await _deployment.RunAsync(result, request, stack, notes.Where(n => selected.Contains(n.Service)), cancellationToken);
    }

    private async Task<Project> ReadAsync(ParseResult result, string[] named, CancellationToken cancellationToken)
    {
        if (named.Length > 0 && result.GetValue(_relocate))
        {
            throw new CommandException("--relocate-mounts applies to the whole project; name no services");
        }

        var project = (await input.OpenAsync(result, named, cancellationToken)).Read();
        if (project.Unsupported.Count > 0 || project.Stack.Services.Count == 0)
        {
            throw new CommandException(string.Join("\n", project.Unsupported.DefaultIfEmpty($"project {project.Name} has no enabled service")));
        }

        StackReport.Warn(globals, project.Stack.Notes);
        return project;
    }

    private static IEnumerable<string> WarningsOf(DeployStackRequest request, IReadOnlyList<ServiceState> deployed)
    {
        var existing = deployed.Select(s => s.Service.Spec.Annotations.Name).ToList();
        if (!request.Prune && existing.Except(request.RetainedServices).ToList() is { Count: > 0 } orphans)
        {
            yield return $"services that are no longer in the Compose files keep running: {string.Join(", ", orphans)}; remove them with --remove-orphans";
        }

        var unguarded = request.Services.Where(s => s is { ReplicatedJob: null, GlobalJob: null, Task.Restart.Condition: RestartPolicy.Types.RestartCondition.None })
            .Select(s => s.Annotations.Name).Except(existing).Except(StackWait.JobsAmong(request.Services)).ToList();
        if (unguarded.Count > 0)
        {
            yield return $"services without a restart policy stay down after a crash or the loss of their node: {string.Join(", ", unguarded)}";
        }
    }
}
