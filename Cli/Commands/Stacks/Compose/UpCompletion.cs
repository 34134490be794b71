using System.CommandLine;
using SwarmOrleans.Cli.Commands.Lifecycle;
using SwarmOrleans.Cli.Commands.Releases;
using SwarmOrleans.Cli.Contexts;
using SwarmOrleans.Cli.Platform;
using SwarmOrleans.Cli.Progress;
using SwarmOrleans.Contracts;
using Action = SwarmOrleans.Contracts.ServiceCommand.Types.Action;

namespace SwarmOrleans.Cli.Commands.Stacks;

/// <summary>What <c>compose up</c> does after the deployment: it waits for the managers' starts.</summary>
/// <param name="globals">The global options.</param>
/// <param name="result">The command line.</param>
/// <param name="response">The deployment's changes.</param>
/// <param name="services">Its services.</param>
/// <param name="toStart">The names of those that the deployment starts.</param>
internal sealed class UpCompletion(
    GlobalOptions globals,
    ParseResult result,
    DeployStackResponse response,
    List<Service> services,
    List<string> toStart)
{
    private readonly ServiceCommander _commander = new(globals, result);

    private IEnumerable<Service> Stopped =>
        toStart.Select(name => services.Single(service => service.Spec.Annotations.Name == name));

    /// <returns>The exit status of a dry run.</returns>
    public int Plan()
    {
        // A change that replaces the tasks says so itself.
        var unchanged = ProjectDeployment.UnchangedIn(response);
        foreach (var service in Stopped.Where(service => service.IsStopped() || unchanged.Contains(service.Id)))
        {
            _commander.Output.WriteLine($"Would start service {service.Spec.Annotations.Name}");
        }

        return StackPlans.StatusOfPlan(response, startsServices: toStart.Count > 0);
    }

    public void ReportStarts()
    {
        foreach (var name in toStart)
        {
            _commander.Output.WriteLine($"Starting service {name}");
        }
    }

    /// <summary>Waits until the containers have started, and shows no progress.</summary>
    /// <returns>The services that have not.</returns>
    public Task<IReadOnlyList<ServiceFailure>> StartQuietlyAsync(
        ReleaseWatch? release, HashSet<string> migrations, CancellationToken cancellationToken)
    {
        var start = new OrderedStart(globals, result, _commander, services)
        {
            Display = StackDisplays.Of(globals, isQuiet: true),
            Unchanged = ProjectDeployment.UnchangedIn(response),
            Migrations = migrations,
            Release = release,
        };
        return start.RunAsync(Action.Start, toStart, cancellationToken);
    }

    /// <exception cref="CommandException">A service has failed, or the time is over.</exception>
    public async Task StartAndWaitAsync(
        DeploymentWait wait, HashSet<string> migrations, UpWaitFlags flags, CancellationToken cancellationToken)
    {
        var start = new OrderedStart(globals, result, _commander, services)
        {
            Display = StackDisplays.Of(globals, flags.IsQuiet(result)),
            Unchanged = ProjectDeployment.UnchangedIn(response),
            Migrations = migrations,
            Goal = flags.Goal(result)!.Value,
            Release = wait.Release,
            Tolerated = wait.Tolerated,
        };
        wait.AwaitsRelease = start.Goal != WaitGoal.Started;
        await wait.RunAsync(
            stop => start.RunAsync(Action.Start, toStart, stop), flags.Limit(result), cancellationToken);
    }
}
