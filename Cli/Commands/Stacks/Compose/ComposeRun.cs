using System.CommandLine;
using SwarmOrleans.Cli.Commands.Exec;
using SwarmOrleans.Cli.Commands.Images;
using SwarmOrleans.Cli.Commands.Lifecycle;
using SwarmOrleans.Cli.Commands.Volumes;
using SwarmOrleans.Cli.Contexts;
using SwarmOrleans.Cli.Flags;
using SwarmOrleans.Cli.Platform;
using SwarmOrleans.Cli.Progress;
using SwarmOrleans.Cli.Projects;
using SwarmOrleans.Compose.Projects;
using SwarmOrleans.Contracts;
using Action = SwarmOrleans.Contracts.ServiceCommand.Types.Action;

namespace SwarmOrleans.Cli.Commands.Stacks;

/// <summary>
/// What <c>compose run</c> does before its task starts: it deploys all that the service needs, but not the service.
/// Standard output is left to the task.
/// </summary>
internal sealed class ComposeRun(GlobalOptions globals, ProjectInput input) : IRunPreparation
{
    private readonly Option<bool> _noDeps = new("--no-deps")
    {
        Description = "do not start the service's dependencies",
    };

    private readonly Option<bool> _ship = new("--ship")
    {
        Description = "copy the sources of relative bind mounts, as in \"up\"",
    };

    private readonly Option<bool> _deployed = new("--deployed")
    {
        Description = "use the deployed service instead of the Compose files, and start no dependencies",
    };

    private readonly Option<string[]> _volumes = new(RunMountReader.Flag, "-v", "--volumes")
    {
        Description = "mount a volume or a path",
        HelpName = "[SOURCE:]TARGET[:MODE]",
    };

    private readonly Option<string[]> _variables = new("--env-from-file")
    {
        Description = "file of environment variables",
        HelpName = "FILE",
    };

    private readonly ImageFlags _images = new();
    private readonly ReseedFlags _reseed = new();

    // A moved tag must not replace the database of a one-off command.
    private readonly StackDeployment _deployment = new(globals, resolveImage: "changed");

    public void AddTo(Command command)
    {
        Array.ForEach([_noDeps, _deployed, _ship, _volumes, _variables, _deployment.RegistryAuthFlag], command.Add);
        _images.AddTo(command);
        _reseed.AddTo(command);
    }

    /// <returns>The spec of the one-off task; null for that of the deployed service.</returns>
    public async Task<ServiceSpec?> PrepareAsync(
        ParseResult result, ExecRequest run, CancellationToken cancellationToken)
    {
        var key = run.Target;
        var volumes = result.GetValue(_volumes) ?? [];
        await RunVariables.AddAsync(globals, run.Run, result.GetValue(_variables) ?? [], cancellationToken);
        var images = _images.Read(globals, result);
        if (UsesDeployed(result))
        {
            var sendsLogin = SpecFlags.IsGiven(result, _deployment.RegistryAuthFlag);
            var hasMountFlags = result.GetValue(_ship) || volumes.Length > 0 || _reseed.HasAny(result);
            if (_images.HasAny(result) || hasMountFlags || sendsLogin)
            {
                throw new CommandException("image and mount flags do not apply to a run of the deployed service");
            }

            return null;
        }

        var project = await ProjectDeployment.ReadAsync(globals, input, result, [key], cancellationToken);
        var deployed = await StackState.ReadAsync(globals.Connect(result), project.Name, cancellationToken);
        var steps = new ProjectDeployment(globals, result, project, deployed);
        IEnumerable<string> keys = result.GetValue(_noDeps) ? [key] : project.Services.Selected;
        var mounts = new ProjectMounts(globals, result, project, deployed)
        {
            Ships = result.GetValue(_ship),
            Seeds = new ProjectSeeds(globals, result, steps.NamesOf(keys))
            {
                Requested = _reseed.Read(result, project.Directory),
            },
        };
        var revivals = new Revivals(steps.Migrations, startsEndedTasks: true);
        var options = new DeploymentOptions(ChangeIntent.Run, keys, mounts, images)
        {
            Revivals = revivals,
            AdjustAsync = draft =>
            {
                var name = ProjectNames.Service(project.Name, key);
                draft.OneOffService = draft.Services.Single(spec => spec.Annotations.Name == name);
                draft.Services.Remove(draft.OneOffService);
                draft.UpdateDefaults.Remove(name);
                UpAdjustments.KeepReplicas(draft.Services, deployed);
                var runMounts = new RunMounts(globals, result, project, mounts.Ships);
                return runMounts.AddAsync(draft, volumes, cancellationToken);
            },
        };
        var (request, response) = await steps.DeployAsync(_deployment, options, cancellationToken);
        if (response.Changes.Any(change => change.Action != StackChange.Types.Action.Keep || change.Reason != ""))
        {
            var style = new DifferenceStyle(ShowsDigests: globals.ShowsDigests(result));
            StackReport.Write(globals.Error, response, isDryRun: false, style);
        }

        var (toStart, services) = await steps.FindStoppedAsync(request, response, revivals, cancellationToken);
        var commander = new ServiceCommander(globals, result) { Output = globals.Error };
        var start = new OrderedStart(globals, result, commander, services)
        {
            Display = StackDisplays.Of(globals, isQuiet: false),
            Unchanged = ProjectDeployment.UnchangedIn(response),
            Migrations = steps.Migrations,
            OneOff = request.OneOffService,
        };
        var failures = await start.RunAsync(Action.Start, toStart, cancellationToken);
        var whole = $"{services.Count} dependencies of {key}";
        await new FailureReport(globals, result).ThrowIfAnyAsync(failures, whole, cancellationToken);
        return response.OneOffService ?? throw new CommandException("the manager has sent no spec; pass --deployed");
    }

    private bool UsesDeployed(ParseResult result) => result.GetValue(_deployed) || !input.CanOpen(result);
}
