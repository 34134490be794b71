using System.CommandLine;
using SwarmOrleans.Cli.Progress;
using SwarmOrleans.Contracts;
using ControlRpc = SwarmOrleans.Contracts.Control;

namespace SwarmOrleans.Cli.Commands.Stacks;

/// <summary>Makes a deployment wait until each service has converged or failed, unless detached.</summary>
internal sealed class StackWaitFlags
{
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

        var whole = $"{services.Count} services of stack {stack}";
        await new FailureReport(globals, result).ThrowIfAnyAsync(failures, whole, cancellationToken);
    }

    private static async Task<IReadOnlyList<ServiceState>> ReadAsync(ControlRpc.ControlClient client, string stack, IReadOnlyCollection<string> ids, CancellationToken cancellationToken)
    {
        var services = await StackCommands.ServicesOfAsync(client, stack, leaving: false, cancellationToken);
        return await StackState.ReadAsync(client, [.. services.Where(s => ids.Contains(s.Id))], cancellationToken);
    }

    // Beside the standard output, which says what was changed.
    public static IStackDisplay DisplayOf(GlobalOptions globals, bool isQuiet) => isQuiet ? new StackLines(TextWriter.Null)
        : globals.Terminal.HasError ? new StackScreen(globals.Error.Raw, globals.Terminal.Width, globals.Terminal.Height)
        : new StackLines(globals.Error);
}
