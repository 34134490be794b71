using System.CommandLine;
using SwarmOrleans.Cli.Progress;
using SwarmOrleans.Contracts;
using ControlRpc = SwarmOrleans.Contracts.Control;

namespace SwarmOrleans.Cli.Commands.Stacks;

/// <summary>Makes a deployment wait until each service has converged or failed, unless detached.</summary>
internal sealed class StackWaitFlags
{
    private const int LogLines = 30;

    private static readonly TimeSpan LogTimeout = TimeSpan.FromSeconds(5);

    private readonly Option<bool> _detach = new("--detach", "-d") { Description = "return immediately instead of waiting for the services to converge" };
    private readonly Option<bool> _quiet = new("--quiet", "-q") { Description = "do not show progress" };

    public void AddTo(Command command)
    {
        command.Add(_detach);
        command.Add(_quiet);
    }

    /// <exception cref="CommandException">A service has failed.</exception>
    public async Task WaitAsync(GlobalOptions globals, ParseResult result, string stack, IReadOnlyCollection<StackChange> services, CancellationToken cancellationToken)
    {
        if (result.GetValue(_detach) || services.Count == 0)
        {
            return;
        }

        var client = globals.Client(result);
        var wait = new StackWait((ids, stop) => ReadAsync(client, stack, ids, stop), DisplayOf(globals, result.GetValue(_quiet)), TimeProvider.System)
        {
            Unchanged = [.. services.Where(s => s.Action == StackChange.Types.Action.Keep).Select(s => s.Id)],
            Jobs = [.. StackWait.JobsAmong(services.Select(s => s.NewSpec))],
        };
        IReadOnlyList<ServiceFailure> failures;
        try
        {
            failures = await wait.RunAsync(services.Select(s => s.Id), cancellationToken);
        }
        catch (Exception e) when (cancellationToken.IsCancellationRequested && e is OperationCanceledException or Grpc.Core.RpcException)
        {
            await globals.Error.WriteLineAsync($"The deployment continues in the background. Run \"swarmctl stack ps {stack}\" to check progress.");
            return;
        }
        finally
        {
            StackReport.Warn(globals, wait.Warnings);
        }

        foreach (var failure in failures)
        {
            await ReportAsync(globals, result, failure, cancellationToken);
        }

        if (failures.Count > 0)
        {
            throw new CommandException($"{failures.Count} of {services.Count} services of stack {stack} have failed: {string.Join(", ", failures.Select(f => f.Service))}");
        }
    }

    private static async Task<IReadOnlyList<ServiceState>> ReadAsync(ControlRpc.ControlClient client, string stack, IReadOnlyCollection<string> ids, CancellationToken cancellationToken)
    {
        var services = await StackCommands.ServicesOfAsync(client, stack, leaving: false, cancellationToken);
        return await StackState.ReadAsync(client, [.. services.Where(s => ids.Contains(s.Id))], cancellationToken);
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
