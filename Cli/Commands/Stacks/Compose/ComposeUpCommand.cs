using System.CommandLine;
using SwarmOrleans.Cli.Commands.Images;
using SwarmOrleans.Cli.Commands.Lifecycle;
using SwarmOrleans.Cli.Commands.Releases;
using SwarmOrleans.Cli.Commands.Volumes;
using SwarmOrleans.Cli.Contexts;
using SwarmOrleans.Cli.Flags;
using SwarmOrleans.Cli.Platform;
using SwarmOrleans.Cli.Progress;
using SwarmOrleans.Cli.Projects;
using SwarmOrleans.Compose.Projects;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.Cli.Commands.Stacks;

/// <summary><c>swarmctl compose up</c>.</summary>
internal sealed class ComposeUpCommand(GlobalOptions globals, ProjectInput input)
{
    private readonly Argument<string[]> _services = ProjectInput.ServicesArgument();
    private readonly Option<bool> _orphans = new("--remove-orphans") { Description = "remove services that are no longer in the Compose files" };
    private readonly Option<bool> _recreate = new("--force-recreate") { Description = "replace the tasks of the named services, or of all, even if nothing has changed" };
    private readonly Option<bool> _ship = new("--ship") { Description = "copy the sources of relative bind mounts to the cluster even if a node has the project directory" };
    private readonly Option<bool> _relocate = new("--relocate-mounts") { Description = "let bind mounts change their kind or node; their data is not moved" };
    private readonly Option<bool> _noDeps = new("--no-deps")
    {
        Description = "neither deploy nor wait for the dependencies of the named services",
    };

    private readonly Option<string[]> _scale = new("--scale")
    {
        Description = "number of replicas, in the place of that in the files",
        HelpName = "SERVICE=NUMBER",
    };

    private readonly Option<bool> _renew = new("--renew-anon-volumes", "-V")
    {
        Description = "replace the tasks of the named services, or of all, and give them empty anonymous volumes",
    };

    private readonly Option<bool> _disposable = new("--disposable-tasks")
    {
        Description = "replace a task when it exits, with a new host name and new anonymous volumes, as in a stack",
    };

    private readonly Option<bool> _keepExited = new("--keep-exited")
    {
        Description = "do not start an unchanged service again if it has exited with 0",
    };

    private readonly Option<bool> _replace = new("--replace-environment")
    {
        Description = "deploy even if the stack belongs to another environment than the files name",
    };

    private readonly SecondsFlag _timeout = SecondsFlag.StopTimeout();
    private readonly NoteFlag _note = NoteFlag.Create();
    private readonly ImageFlags _images = new();
    private readonly UpWaitFlags _wait = new();
    private readonly AbortFlags _abort = new();
    private readonly ReseedFlags _reseed = new();
    private readonly StackDeployment _deployment = new(globals, resolveImage: "always");

    public Command Create()
    {
        var command = new Command("up", "Deploy or update the project, and wait until it has converged")
        {
            _services, _orphans, _recreate, _renew, _noDeps, _scale, _timeout, _ship, _relocate, _disposable,
            _keepExited, _note, _replace,
        };
        _reseed.AddTo(command);
        _images.AddTo(command);
        _deployment.AddTo(command);
        _wait.AddTo(command);
        _abort.AddTo(command);
        command.SetAction(RunAsync);
        return command;
    }

    private async Task<int> RunAsync(ParseResult result, CancellationToken cancellationToken)
    {
        var named = await input.KeysAsync(result, _services, cancellationToken);
        var goal = _wait.Goal(result);
        var images = _images.Read(globals, result);
        Validate(result, named, images);
        var project = await ProjectDeployment.ReadAsync(globals, input, result, named, cancellationToken);
        foreach (var value in result.GetValue(_scale) ?? [])
        {
            UpAdjustments.Scale(project, value);
        }

        var keys = result.GetValue(_noDeps) && named.Length > 0 ? named : [.. project.Services.Selected];
        var abort = _abort.Read(result, project, named, keys);
        var deployed = await StackState.ReadAsync(globals.Connect(result), project.Name, cancellationToken);
        var steps = new ProjectDeployment(globals, result, project, deployed);
        var selected = steps.NamesOf(keys);
        var mounts = MountsOf(result, project, deployed, selected, named);
        var revivals = new Revivals(steps.Migrations, startsEndedTasks: goal is not null)
        {
            KeepsExited = result.GetValue(_keepExited),
        };
        AttachedUp? attached = null;
        List<ReplacedDirectories.Replaced> replaced = [];
        var options = new DeploymentOptions(ChangeIntent.Deploy, keys, mounts, images)
        {
            AdjustAsync = AdjustAsync,
            BeforeSendAsync = PrepareAsync,
            Revivals = revivals,
            InterruptsMigrations = result.GetValue(_recreate),
            MigrationTimeout = _wait.Limit(result)?.ToTimeSpan(),
        };
        var (request, response) = await steps.DeployAsync(_deployment, options, cancellationToken);
        var scope = new StackScope(project.Name, IsProject: true);
        var wait = new DeploymentWait(globals, result, scope, response);
        if (request.DryRun)
        {
            return (await ReportAsync()).Plan();
        }

        var status = 0;
        try
        {
            await wait.GuardAsync(CompleteAsync, cancellationToken);
        }
        catch (CommandException e) when (mounts.Seeds.WayBack.Length > 0 && wait.Release?.Failures.Any() == true)
        {
            throw new CommandException(e.Message + mounts.Seeds.WayBack);
        }

        return status;

        Task AdjustAsync(DeployStackRequest draft)
        {
            var asked = steps.NamesOf(named.Length > 0 ? named : keys);
            UpAdjustments.DropUnmetDependencies(draft.Services, deployed);
            ApplyFlags(result, draft, asked);
            draft.ImpliedServices.AddRange(selected.Except(asked));
            draft.RecreatedServices.AddRange(abort?.Repeated(steps.Migrations) ?? []);
            draft.Note.Message = _note.Read(result).Message;
            StackReport.Warn(globals, WarningsOf(draft, deployed));
            return Task.CompletedTask;
        }

        async Task PrepareAsync()
        {
            // Only the containers that the release may replace can tell.
            var running = deployed.Where(state => selected.Contains(state.Name));
            replaced = await ReplacedDirectories.FindAsync(globals.Connect(result), running, cancellationToken);
            if (abort is not null)
            {
                attached = await AttachedUp.PrepareAsync(globals, result, project.Name, abort, cancellationToken);
            }
        }

        async Task<UpCompletion> ReportAsync()
        {
            var (toStart, services) = await steps.FindStoppedAsync(request, response, revivals, cancellationToken);
            _deployment.Report(result, request, response, startsServices: toStart.Count > 0);
            StackReport.Warn(globals, ReplacedDirectories.WarningsOf(replaced, state => KeepsTasks(response, state)));
            return new UpCompletion(globals, result, response, services, toStart);
        }

        async Task CompleteAsync()
        {
            var completion = await ReportAsync();
            wait.Announce(isFollowed: goal is not null && attached is null);
            _note.WarnIfLost(globals, result, response);
            if (attached is not null)
            {
                status = await attached.RunAsync(
                    response,
                    stop => completion.StartQuietlyAsync(wait.Release, steps.Migrations, stop),
                    request.StopTimeout,
                    cancellationToken);
                return;
            }

            if (goal is null)
            {
                completion.ReportStarts();
            }
            else
            {
                await completion.StartAndWaitAsync(wait, steps.Migrations, _wait, cancellationToken);
            }

            await mounts.Seeds.WarnOfLateWritesAsync(cancellationToken);
        }
    }

    private static bool KeepsTasks(DeployStackResponse response, ServiceState state) =>
        StackPlans.ServicesOf(response).Find(change => change.Id == state.Service.Id) is { } change
        && (change.Action == StackChange.Types.Action.Keep || Equals(change.OldSpec?.Task, change.NewSpec?.Task));

    private ProjectMounts MountsOf(
        ParseResult result,
        Project project,
        IReadOnlyList<ServiceState> deployed,
        List<string> selected,
        string[] named) =>
        new(globals, result, project, deployed)
        {
            Ships = result.GetValue(_ship),
            Relocates = result.GetValue(_relocate),
            Seeds = new ProjectSeeds(globals, result, selected)
            {
                Requested = _reseed.Read(result, project.Directory),
                Named = named,
            },
        };

    private void Validate(ParseResult result, string[] named, ProjectImages images)
    {
        _timeout.Read(result);
        _note.Read(result);
        if (named.Length > 0 && result.GetValue(_relocate))
        {
            throw new CommandException("--relocate-mounts applies to the whole project; name no services");
        }

        if (images.Pull is not null && _deployment.HasResolveFlag(result))
        {
            throw new CommandException("--pull cannot be combined with --resolve-image");
        }
    }

    private void ApplyFlags(ParseResult result, DeployStackRequest request, List<string> named)
    {
        request.Prune = result.GetValue(_orphans);
        request.ReplacesEnvironment = result.GetValue(_replace);
        request.StopTimeout = _timeout.Read(result);
        var isDisposable = result.GetValue(_disposable);
        if (result.GetValue(_recreate) || (result.GetValue(_renew) && isDisposable))
        {
            request.RecreatedServices.AddRange(named);
        }

        if (!isDisposable)
        {
            request.RenewedServices.AddRange(result.GetValue(_renew) ? named : []);
            return;
        }

        foreach (var spec in request.Services)
        {
            spec.Task.Project = null;
        }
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
