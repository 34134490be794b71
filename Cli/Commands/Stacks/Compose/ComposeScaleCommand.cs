using System.CommandLine;
using SwarmOrleans.Cli.Commands.Images;
using SwarmOrleans.Cli.Commands.Lifecycle;
using SwarmOrleans.Cli.Commands.Volumes;
using SwarmOrleans.Cli.Contexts;
using SwarmOrleans.Cli.Objects;
using SwarmOrleans.Cli.Platform;
using SwarmOrleans.Cli.Progress;
using SwarmOrleans.Cli.Projects;
using SwarmOrleans.Compose.Projects;
using SwarmOrleans.Contracts;
using SwarmOrleans.Orchestration.Releases;
using Action = SwarmOrleans.Contracts.ServiceCommand.Types.Action;

namespace SwarmOrleans.Cli.Commands.Stacks;

/// <summary>
/// <c>swarmctl compose scale</c>. Of a deployed service it changes only the replicas: the files may have a spec that
/// was rolled back.
/// </summary>
internal sealed class ComposeScaleCommand(GlobalOptions globals, ProjectInput input)
{
    private readonly Argument<string[]> _targets = new("SERVICE=REPLICAS") { Arity = ArgumentArity.OneOrMore };
    private readonly Option<bool> _noDeps = new("--no-deps") { Description = "leave the dependencies as they are" };
    private readonly StackDeployment _deployment = new(globals, resolveImage: "changed");

    public Command Create()
    {
        var command = new Command("scale", "Set the replicas of services until the next \"up\", and start them")
        {
            _targets, _noDeps, _deployment.RegistryAuthFlag,
        };
        command.SetAction(RunAsync);
        return command;
    }

    private static string NameOf(ServiceSpec spec) => spec.Annotations.Name;

    private static void RequireScalable(string key, ServiceSpec spec, ulong replicas)
    {
        if (spec.Replicated is null)
        {
            throw new CommandException($"cannot scale {key}: it must be a replicated service");
        }

        if (replicas > 1 && spec.Task.Project is { ContainerName.Length: > 0 })
        {
            throw new CommandException($"cannot scale {key}: a service with a container_name has at most one replica");
        }
    }

    // The start of a failed migration may release a held update.
    private static void RequireNoHeldUpdate(ServiceState state)
    {
        if (state.Service.DependencyWait is { Failed: true } wait)
        {
            throw new CommandException(
                $"cannot scale {state.Name}: its update is held: {wait.Message}; run \"up\" or \"rollback\" first");
        }
    }

    private async Task RunAsync(ParseResult result, CancellationToken cancellationToken)
    {
        var wanted = new Dictionary<string, ulong>(StringComparer.Ordinal);
        foreach (var (key, value) in KeyValues.Parse(_targets.Name, result.GetValue(_targets)!))
        {
            var keys = await new ServiceKeys(globals, input, result).ReadAsync([key], cancellationToken);
            wanted[keys[0]] = Quantities.Whole(key, value);
        }

        var project = await DeployedProject.ReadAsync(globals, input, result, [], cancellationToken);
        string[] undeployed = [.. wanted.Keys.Where(key => project.Find(key) is null)];
        var files = project.Files;
        if (undeployed.Length > 0 && input.CanOpen(result))
        {
            files = (await input.OpenAsync(result, undeployed, cancellationToken)).Read(readsContent: false);
        }

        var replicas = Plan(project with { Files = files }, wanted, result.GetValue(_noDeps));
        foreach (var state in project.Named(replicas.Keys))
        {
            RequireNoHeldUpdate(state);
        }

        var commander = new ServiceCommander(globals, result) { Output = globals.Error };
        var missing = replicas.Keys.Except(project.Services.Select(state => state.Name)).ToList();
        if (missing.Count > 0)
        {
            var keys = files!.Services.All.Where(key => missing.Contains(ProjectNames.Service(project.Name, key)));
            await DeployAsync(result, project.Services, [.. keys], replicas, cancellationToken);
        }

        foreach (var state in project.Named(replicas.Keys))
        {
            await ScaleAsync(result, state.Service, replicas[state.Name], cancellationToken);
        }

        await WaitGuard.RunAsync(
            globals,
            "the scaling",
            new StackScope(project.Name, IsProject: true).Command("ps"),
            () => StartAsync(result, commander, project, replicas.Keys, cancellationToken),
            cancellationToken);
    }

    /// <returns>By the name of each service that the command is about, its replicas; null to keep them.</returns>
    private static Dictionary<string, ulong?> Plan(
        DeployedProject project, Dictionary<string, ulong> wanted, bool skipsDependencies)
    {
        var written = (project.Files?.Stack.Services ?? []).ToDictionary(NameOf);
        var specs = project.Services.Select(s => s.Service.Spec).UnionBy(written.Values, NameOf).ToDictionary(NameOf);
        var replicas = new Dictionary<string, ulong?>(StringComparer.Ordinal);
        foreach (var (key, count) in wanted)
        {
            if (!specs.TryGetValue(ProjectNames.Service(project.Name, key), out var spec))
            {
                throw new CommandException($"project {project.Name} has no service {key}");
            }

            RequireScalable(key, spec, count);
            replicas[NameOf(spec)] = count;
        }

        if (!skipsDependencies)
        {
            // As in Compose, a dependency returns to its number in the files.
            var all = new DependencyGraph(specs.Values).WithDependencies([.. replicas.Keys]);
            foreach (var name in all.Where(specs.ContainsKey))
            {
                var isAutoscaled = specs[name].Autoscale is not null;
                replicas.TryAdd(name, isAutoscaled ? null : written.GetValueOrDefault(name)?.Replicated?.Replicas);
            }
        }

        return replicas;
    }

    private async Task DeployAsync(
        ParseResult result,
        IReadOnlyList<ServiceState> deployed,
        string[] keys,
        Dictionary<string, ulong?> replicas,
        CancellationToken cancellationToken)
    {
        var project = await ProjectDeployment.ReadAsync(globals, input, result, keys, cancellationToken);
        var steps = new ProjectDeployment(globals, result, project, deployed);
        foreach (var spec in project.Stack.Services.Where(spec => spec.Replicated is not null))
        {
            spec.Replicated.Replicas = replicas.GetValueOrDefault(NameOf(spec)) ?? spec.Replicated.Replicas;
        }

        var seeds = new ProjectSeeds(globals, result, steps.NamesOf(keys)) { Named = keys };
        var mounts = new ProjectMounts(globals, result, project, deployed) { Seeds = seeds };
        var options = new DeploymentOptions(ChangeIntent.Scale, keys, mounts, new ProjectImages(globals, result))
        {
            AdjustAsync = draft =>
            {
                if (result.GetValue(_noDeps))
                {
                    UpAdjustments.DropUnmetDependencies(draft.Services, deployed);
                }

                return Task.CompletedTask;
            },
        };
        var (_, response) = await steps.DeployAsync(_deployment, options, cancellationToken);
        var style = new DifferenceStyle(ShowsDigests: globals.ShowsDigests(result));
        StackReport.Write(globals.Error, response, isDryRun: false, style);
    }

    private async Task ScaleAsync(
        ParseResult result, Service service, ulong? replicas, CancellationToken cancellationToken)
    {
        if (replicas is null || service.Spec.Replicated is not { } mode || mode.Replicas == replicas)
        {
            return;
        }

        var request = new UpdateServiceRequest
        {
            ServiceId = service.Id,
            ServiceVersion = service.Meta.Version,
            Spec = service.Spec.Clone(),
            MonitorsWholeRollout = true,
            Intent = ChangeIntent.Scale,
        };
        request.Spec.Replicated.Replicas = replicas.Value;
        await globals.Client(result).UpdateAsync(service, request, cancellationToken);
        await globals.Error.WriteLineAsync($"Scaled service {NameOf(service.Spec)} from {mode.Replicas} to {replicas}");
    }

    private async Task StartAsync(
        ParseResult result,
        ServiceCommander commander,
        DeployedProject before,
        IReadOnlyCollection<string> names,
        CancellationToken cancellationToken)
    {
        var states = await StackState.ReadAsync(globals.Connect(result), before.Name, cancellationToken);
        var services = states.IntersectBy(names, state => state.Name).Select(state => state.Service).ToList();
        HashSet<string> migrations = [.. StackWait.JobsAmong(states.Select(state => state.Service.Spec))];
        var revivals = new Revivals(migrations, startsEndedTasks: true);
        var down = before.Named(names).FindAll(state => revivals.MustStart(state, state));
        if (down.Count > 0)
        {
            await commander.StoreStartsAsync(down.Select(state => state.Service), services, cancellationToken);
        }

        var start = new OrderedStart(globals, result, commander, services)
        {
            Display = StackDisplays.Of(globals, isQuiet: false, showsIdle: true),
            Unchanged = [.. before.Services.Select(state => state.Service.Id)],
            IsScaled = true,
            Migrations = migrations,
        };
        var failures = await start.RunAsync(Action.Start, down.ConvertAll(state => state.Name), cancellationToken);
        var whole = $"{services.Count} services";
        await new FailureReport(globals, result).ThrowIfAnyAsync(failures, whole, cancellationToken);
    }
}
