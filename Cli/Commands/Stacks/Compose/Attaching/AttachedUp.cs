using System.CommandLine;
using Google.Protobuf.WellKnownTypes;
using Grpc.Core;
using SwarmOrleans.Cli.Commands.Lifecycle;
using SwarmOrleans.Cli.Contexts;
using SwarmOrleans.Cli.Platform;
using SwarmOrleans.Cli.Progress;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.Cli.Commands.Stacks;

/// <summary>What <c>compose up --abort-on-container-exit</c> does in the place of the wait for its release.</summary>
/// <param name="globals">The global options.</param>
/// <param name="result">The command line.</param>
/// <param name="project">The project's name.</param>
/// <param name="rule">Which exits count.</param>
/// <param name="before">The project's tasks just before the deployment, by id.</param>
internal sealed class AttachedUp(
    GlobalOptions globals, ParseResult result, string project, AbortRule rule, Dictionary<string, SwarmTask> before)
{
    private const int Interrupted = 130;

    private readonly AttachedLogs _logs = new(globals, result, project, before);

    /// <summary>Call it just before the deployment.</summary>
    public static async Task<AttachedUp> PrepareAsync(
        GlobalOptions globals, ParseResult result, string project, AbortRule rule, CancellationToken cancellationToken)
    {
        var states = await StackState.ReadAsync(globals.Connect(result), project, cancellationToken);
        var tasks = states.SelectMany(state => state.Tasks).ToDictionary(task => task.Id);
        return new AttachedUp(globals, result, project, rule, tasks);
    }

    /// <returns>The command's exit status.</returns>
    /// <exception cref="CommandException">A service cannot start, or the awaited one has no exit status.</exception>
    public async Task<int> RunAsync(
        DeployStackResponse response,
        Func<CancellationToken, Task<IReadOnlyList<ServiceFailure>>> start,
        Duration? stopTimeout,
        CancellationToken cancellationToken)
    {
        var services = StackPlans.ServicesOf(response);
        var ids = services.Where(change => rule.Watched.Contains(change.Name)).Select(change => change.Id).ToList();
        var watch = new ExitWatch(before, ProjectDeployment.UnchangedIn(response));
        using var attachment = new CancellationTokenSource();
        var following = _logs.PrintAsync(ids, follows: true, attachment.Token);
        IReadOnlyList<ServiceFailure> failures = [];
        try
        {
            try
            {
                failures = await WaitAsync(watch, ids, start, cancellationToken);
            }
            catch (Exception e)
                when (cancellationToken.IsCancellationRequested && e is OperationCanceledException or RpcException)
            {
                await globals.Error.WriteLineAsync("Interrupted; stopping the services...");
            }

            await StopAsync(stopTimeout);
            watch.Observe(await StackState.ReadByIdAsync(globals.Connect(result), ids, CancellationToken.None));
        }
        finally
        {
            await CancelAsync(attachment, following);
        }

        // A followed log has no end that would show that it is complete.
        await _logs.PrintAsync(ids, follows: false, CancellationToken.None);
        var output = globals.IsJson(result) ? globals.Error : globals.Output;
        foreach (var (task, status) in watch.Exits)
        {
            await output.WriteLineAsync($"{_logs.NameOf(task)} exited with code {status}");
        }

        var whole = $"{services.Count} services";
        await new FailureReport(globals, result).ThrowIfAnyAsync(failures, whole, cancellationToken);
        return cancellationToken.IsCancellationRequested ? Interrupted : StatusOf(watch);
    }

    private static async Task CancelAsync(CancellationTokenSource source, Task work)
    {
        await source.CancelAsync();
        await work.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    private bool Aborts((SwarmTask Task, int Status) exit) =>
        rule.Aborts(exit.Task.ServiceAnnotations.Name, exit.Status);

    /// <returns>The services that could not start; none if a container has exited.</returns>
    private async Task<IReadOnlyList<ServiceFailure>> WaitAsync(
        ExitWatch watch,
        List<string> ids,
        Func<CancellationToken, Task<IReadOnlyList<ServiceFailure>>> start,
        CancellationToken cancellationToken)
    {
        using var waiting = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        var starting = start(waiting.Token);
        try
        {
            while (true)
            {
                // Read first, so that a failure which is an exit is seen as one.
                var hasStarted = starting.IsCompleted;
                var pause = new PollInterval(TimeProvider.System);
                var states = await StackState.ReadByIdAsync(globals.Connect(result), ids, cancellationToken);
                watch.Observe(states);
                if (watch.Exits.Exists(Aborts))
                {
                    await globals.Error.WriteLineAsync("Aborting on container exit...");
                    return [];
                }

                if (states.Count < ids.Count)
                {
                    throw new CommandException($"another command has removed a service of project {project}");
                }

                if (hasStarted && (await starting).Concat(Halted(states)).ToList() is { Count: > 0 } failures)
                {
                    return [.. failures.DistinctBy(failure => failure.Service)];
                }

                await pause.WaitAsync(cancellationToken);
            }
        }
        finally
        {
            await CancelAsync(waiting, starting);
        }
    }

    // As after a drain, or the loss of a node.
    private static IEnumerable<ServiceFailure> Halted(IEnumerable<ServiceState> states) =>
        from state in states
        where state.HasStopped && !state.OnNodes.Any()
        where state.Service.Spec.Task.Restart?.Condition == RestartPolicy.Types.RestartCondition.None
        select new ServiceFailure(state.Name, "its task has ended without an exit status", Task: null);

    // Not cancelled: a signal asks for just this.
    private async Task StopAsync(Duration? timeout)
    {
        var states = await StackState.ReadAsync(globals.Connect(result), project, CancellationToken.None);
        var own = ComposeLifecycleCommands.Stoppable(globals, states.Where(state => rule.Stopped.Contains(state.Name)));
        await new ServiceActions(globals, result, timeout).StopAsync(own, states, CancellationToken.None);
    }

    private int StatusOf(ExitWatch watch)
    {
        var first = watch.Exits.Find(Aborts);
        if (rule.Source is null)
        {
            return first.Status;
        }

        var own = watch.Exits.FindAll(exit => exit.Task.ServiceAnnotations.Name == rule.Source);
        if (own.Count == 0)
        {
            throw new CommandException(
                $"{rule.Source} has no exit status: {_logs.NameOf(first.Task)} exited first, with code {first.Status}");
        }

        return own[0].Status;
    }
}
