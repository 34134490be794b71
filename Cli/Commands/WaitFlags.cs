using System.CommandLine;
using SwarmOrleans.Cli.Progress;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.Cli.Commands;

/// <summary>Waits for a service to converge and shows progress. Detaches by default when output is not a terminal.</summary>
internal sealed class WaitFlags
{
    private readonly Option<bool> _detach = new("--detach", "-d") { Description = "do not wait for the service to converge; the default when output is not a terminal" };
    private readonly Option<bool> _quiet = new("--quiet", "-q") { Description = "do not show progress" };

    public void AddTo(Command command)
    {
        command.Add(_detach);
        command.Add(_quiet);
    }

    public async Task WaitAsync(GlobalOptions globals, ParseResult result, string serviceId, CancellationToken cancellationToken)
    {
        if (SpecFlags.IsGiven(result, _detach) ? result.GetValue(_detach) : !globals.Terminal.HasOutput)
        {
            return;
        }

        var client = globals.Client(result);
        var request = new ListTasksRequest { Filters = new ListTasksRequest.Types.Filters { ServiceIds = { serviceId }, UpToDate = true } };
        var wait = new ConvergenceWait(
            async stop =>
            {
                var service = (await client.GetServiceAsync(new GetServiceRequest { ServiceId = serviceId }, cancellationToken: stop)).Service;
                return (service, (await client.ListTasksAsync(request, cancellationToken: stop)).Tasks);
            },
            DisplayOf(globals, result.GetValue(_quiet)),
            TimeProvider.System);
        try
        {
            await wait.RunAsync(cancellationToken);
        }
        catch (Exception e) when (cancellationToken.IsCancellationRequested && e is OperationCanceledException or Grpc.Core.RpcException)
        {
            await globals.Error.WriteLineAsync($"The operation continues in the background. Run \"swarmctl service ps {serviceId}\" to check progress.");
        }
        finally
        {
            Stacks.StackReport.Warn(globals, wait.Warnings);
        }
    }

    // Progress goes to standard error, so that standard output has only the ID.
    private static IProgressDisplay DisplayOf(GlobalOptions globals, bool isQuiet) => isQuiet ? new LineDisplay(TextWriter.Null)
        : globals.Terminal.HasError ? new TerminalDisplay(globals.Error.Raw, globals.Terminal.Width)
        : new LineDisplay(globals.Error);
}
