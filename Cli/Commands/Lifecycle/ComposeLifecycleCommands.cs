using System.CommandLine;
using SwarmOrleans.Cli.Contexts;
using SwarmOrleans.Cli.Flags;
using SwarmOrleans.Cli.Platform;
using SwarmOrleans.Cli.Progress;
using SwarmOrleans.Cli.Projects;
using SwarmOrleans.Compose.Projects;
using Action = SwarmOrleans.Contracts.ServiceCommand.Types.Action;

namespace SwarmOrleans.Cli.Commands.Lifecycle;

/// <summary><c>swarmctl compose stop</c>, <c>start</c> and <c>restart</c>.</summary>
internal sealed class ComposeLifecycleCommands(GlobalOptions globals, ProjectInput input)
{
    public Command Stop()
    {
        var services = ProjectInput.ServicesArgument();
        var timeout = SecondsFlag.StopTimeout();
        var command = new Command("stop", "Stop services in reverse dependency order, and keep their containers")
        {
            services, timeout,
        };
        command.SetAction(async (result, cancellationToken) =>
        {
            var actions = new ServiceActions(globals, result, timeout.Read(result));
            var named = await input.KeysAsync(result, services, cancellationToken);
            var project = await DeployedProject.ReadAsync(globals, input, result, named, cancellationToken);
            var selected = project.Select(named);
            if (named.Length == 0)
            {
                var others = project.Services.Except(selected).Where(state => state.OnNodes.Any());
                Warn(others, "keeps running: it is not an enabled service of the Compose files");
            }

            await actions.StopAsync(Stoppable(globals, selected), project.Services, cancellationToken);
            SayIfEmpty(selected, "stop");
        });
        return command;
    }

    public Command Start()
    {
        var services = ProjectInput.ServicesArgument();
        var wait = new Option<bool>("--wait") { Description = "wait until the services are healthy" };
        var limit = SecondsFlag.WaitTimeout();
        var command = new Command("start", "Start stopped services and their dependencies, in dependency order")
        {
            services, wait, limit,
        };
        command.SetAction(async (result, cancellationToken) =>
        {
            var named = await input.KeysAsync(result, services, cancellationToken);
            var timeout = limit.Read(result);
            var project = await DeployedProject.ReadAsync(globals, input, result, named, cancellationToken);
            var selected = project.Select(named);
            var missing = named.FirstOrDefault(key => project.Find(key) is null);
            if (missing is not null || selected.Count == 0)
            {
                var what = missing is null ? $"project {project.Name}" : $"service {missing}";
                throw new CommandException($"{what} is not deployed; run \"swarmctl compose up\"");
            }

            var all = project.Named(project.Graph.WithDependencies(selected.Select(state => state.Name)));
            var goal = result.GetValue(wait) ? WaitGoal.Running : WaitGoal.Started;
            var actions = new ServiceActions(globals, result, stopTimeout: null);
            await WaitLimit.RunAsync(
                timeout,
                "see \"swarmctl compose ps\"",
                stop => actions.StartAsync(Action.Start, all, goal, stop),
                cancellationToken);
        });
        return command;
    }

    public Command Restart()
    {
        var services = ProjectInput.ServicesArgument();
        var timeout = SecondsFlag.StopTimeout();
        var noDeps = new Option<bool>("--no-deps")
        {
            Description = "do not restart the services that depend on them with \"restart: true\"",
        };
        var rolling = new Option<bool>("--rolling")
        {
            Description = "replace the tasks as an update does, so that the other replicas keep serving",
        };
        var command = new Command("restart", "Restart containers in dependency order; changed files need \"up\"")
        {
            services, timeout, noDeps, rolling,
        };
        command.SetAction(async (result, cancellationToken) =>
        {
            if (result.GetValue(rolling) && timeout.Read(result) is not null)
            {
                throw new CommandException("--rolling cannot be combined with --timeout; it uses stop_grace_period");
            }

            var actions = new ServiceActions(globals, result, timeout.Read(result));
            var named = await input.KeysAsync(result, services, cancellationToken);
            var followsLinks = named.Length > 0 && !result.GetValue(noDeps);
            var project = await DeployedProject.ReadAsync(
                globals, input, result, followsLinks ? [] : named, cancellationToken);
            var selected = followsLinks ? WithLinked(project, project.Select(named)) : project.Select(named);
            var jobs = selected.FindAll(state => Revivals.IsJob(state.Service.Spec));
            var scheduled = jobs.FindAll(state => state.Service.Spec.Schedule is not null);
            Warn(scheduled, "is a scheduled job, and is not restarted; \"service update --force\" runs it now");
            Warn(jobs.Except(scheduled), "is a job, and is not restarted; \"up --force-recreate\" runs it again");
            var others = selected.Except(jobs).ToList();
            if (result.GetValue(rolling))
            {
                await new RollingReplacement(globals, result, project).RunAsync(others, cancellationToken);
            }
            else
            {
                await actions.StartAsync(Action.Restart, others, WaitGoal.Started, cancellationToken);
            }

            SayIfEmpty(selected, "restart");
        });
        return command;
    }

    /// <summary>Without completed services and unscheduled jobs. It warns of the jobs that run.</summary>
    public static List<ServiceState> Stoppable(GlobalOptions globals, IEnumerable<ServiceState> selected)
    {
        var stoppable = new List<ServiceState>();
        foreach (var state in selected)
        {
            var spec = state.Service.Spec;
            var hasCompleted = state.Progress is { HasCompleted: true, Done: > 0 };
            if (spec.Schedule is not null || (!Revivals.IsJob(spec) && !hasCompleted))
            {
                stoppable.Add(state);
            }
            else if (state.OnNodes.Any())
            {
                StackReport.Warn(globals, [$"{state.Name} is a job, which only its removal stops"]);
            }
        }

        return stoppable;
    }

    // Only the files say which dependants restart.
    private List<ServiceState> WithLinked(DeployedProject project, List<ServiceState> selected)
    {
        var names = selected.ConvertAll(state => state.Name);
        if (project.Files is null)
        {
            var dependants = project.Named(project.Graph.WithDependants(names).Except(names));
            Warn(dependants, "is not restarted: without the Compose files, \"restart: true\" is not known");
            return selected;
        }

        var links = ProjectLinks.RestartLinksOf(project.Name, project.Files.Model)
            .ToLookup(link => link.Dependency, link => link.Service);
        return project.Named(DependencyGraph.Reach(names, name => links[name]));
    }

    private void Warn(IEnumerable<ServiceState> services, string text) =>
        StackReport.Warn(globals, services.Select(state => $"{state.Name} {text}"));

    private void SayIfEmpty(List<ServiceState> selected, string verb)
    {
        if (selected.Count == 0)
        {
            globals.Error.WriteLine($"There is no deployed service to {verb}.");
        }
    }
}
