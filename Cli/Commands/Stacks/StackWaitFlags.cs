using System.CommandLine;
using SwarmOrleans.Cli.Progress;
using SwarmOrleans.Compose.Stacks;
using SwarmOrleans.Contracts;
using ControlRpc = SwarmOrleans.Contracts.Control;

namespace SwarmOrleans.Cli.Commands.Stacks;

/// <summary>Makes <c>stack deploy</c> wait until each service has converged or failed, unless detached.</summary>
internal sealed class StackWaitFlags
{
    private const int LogLines = 10;

    private static readonly TimeSpan LogTimeout = TimeSpan.FromSeconds(5);

    private readonly Option<bool> _detach = new("--detach", "-d") { Description = "return immediately instead of waiting for the services to converge" };
    private readonly Option<bool> _quiet = new("--quiet", "-q") { Description = "do not show progress" };

    public void AddTo(Command command)
    {
        command.Add(_detach);
        command.Add(_quiet);
    }

    /// <exception cref="CommandException">A service has failed.</exception>
    public async Task WaitAsync(GlobalOptions globals, ParseResult result, string stack, IReadOnlyCollection<string> serviceIds, CancellationToken cancellationToken)
    {
        if (result.GetValue(_detach) || serviceIds.Count == 0)
        {
            return;
        }

        var client = globals.Client(result);
        var wait = new StackWait((ids, stop) => ReadAsync(client, stack, ids, stop), DisplayOf(globals, result.GetValue(_quiet)), TimeProvider.System);
        IReadOnlyList<ServiceFailure> failures;
        try
        {
            failures = await wait.RunAsync(serviceIds, cancellationToken);
        }
        catch (Exception e) when (cancellationToken.IsCancellationRequested && e is OperationCanceledException or Grpc.Core.RpcException)
        {
            await globals.Error.WriteLineAsync($"The deployment continues in the background. Run \"swarmctl stack ps {stack}\" to check progress.");
            return;
        }

        foreach (var failure in failures)
        {
            await ReportAsync(globals, result, failure, cancellationToken);
        }

        if (failures.Count > 0)
        {
            throw new CommandException($"{failures.Count} of {serviceIds.Count} services of stack {stack} have failed: {string.Join(", ", failures.Select(f => f.Service))}");
        }
    }

    private static async Task<IReadOnlyList<ServiceState>> ReadAsync(ControlRpc.ControlClient client, string stack, IReadOnlyCollection<string> ids, CancellationToken cancellationToken)
    {
        var services = (await client.ListServicesAsync(new ListServicesRequest { Filters = new() { Labels = { { StackNames.StackLabel, stack } } } }, cancellationToken: cancellationToken)).Services;
        var (all, upToDate) = (await TasksAsync(false), await TasksAsync(true));
        return [.. services.Where(s => !s.PendingDelete && ids.Contains(s.Id)).Select(s => new ServiceState(s, [.. all[s.Id]], [.. upToDate[s.Id]]))];

        async Task<ILookup<string, SwarmTask>> TasksAsync(bool onlyUpToDate) =>
            (await client.ListTasksAsync(new ListTasksRequest { Filters = new() { ServiceIds = { ids }, UpToDate = onlyUpToDate } }, cancellationToken: cancellationToken)).Tasks.ToLookup(t => t.ServiceId);
    }

    // Beside the standard output, which says what was changed.
    private static IStackDisplay DisplayOf(GlobalOptions globals, bool isQuiet) => isQuiet ? new StackLines(TextWriter.Null)
        : globals.Terminal.HasError ? new StackScreen(globals.Error.Raw, globals.Terminal.Width, globals.Terminal.Height)
        : new StackLines(globals.Error);

    private static async Task ReportAsync(GlobalOptions globals, ParseResult result, ServiceFailure failure, CancellationToken cancellationToken)
    {
        await globals.Error.WriteLineAsync($"{failure.Service} has failed: {failure.Reason}");
        if (failure.Task is not { } task)
        {
            return;
        }

        await globals.Error.WriteLineAsync($"  task {task.Id}{(task.Slot > 0 ? $" (slot {task.Slot})" : "")}: {(task.Status.Err.Length > 0 ? task.Status.Err : Output.Text.Of(task.Status.State))}");
        foreach (var line in await LastLinesAsync(globals, result, task, cancellationToken))
        {
            await globals.Error.WriteLineAsync($"  | {line}");
        }
    }

    // A task that never ran has no log, and its node may not respond.
    private static async Task<IReadOnlyList<string>> LastLinesAsync(GlobalOptions globals, ParseResult result, SwarmTask task, CancellationToken cancellationToken)
    {
        var lines = new List<string>();
        if (task.Status.State == TaskState.Rejected)
        {
            return lines;
        }

        using var stop = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        stop.CancelAfter(LogTimeout);
        try
        {
            // The last n lines are -n-1.
            var request = new SubscribeLogsRequest { Selector = new LogSelector { TaskIds = { task.Id } }, Options = new LogSubscriptionOptions { Tail = -LogLines - 1 } };
            using var call = globals.LogsClient(result).SubscribeLogs(request, cancellationToken: stop.Token);
            while (await call.ResponseStream.MoveNext(stop.Token))
            {
                lines.AddRange(call.ResponseStream.Current.Messages.Select(m => m.Data.ToStringUtf8().TrimEnd('\n', '\r')));
            }
        }
        catch (Exception e) when (e is Grpc.Core.RpcException or OperationCanceledException && !cancellationToken.IsCancellationRequested)
        {
            lines.Add("(logs are unavailable from the node)");
        }

        return lines;
    }
}
