using System.CommandLine;
using SwarmOrleans.Cli.Contexts;
using SwarmOrleans.Cli.Flags;
using SwarmOrleans.Cli.Platform;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.Cli.Progress;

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

    /// <summary>Waits for the change that has left the service as <paramref name="changed"/>.</summary>
    /// <exception cref="CommandException">The change has not succeeded.</exception>
    public async Task WaitAsync(
        GlobalOptions globals, ParseResult result, Service changed, CancellationToken cancellationToken)
    {
        if (SpecFlags.IsGiven(result, _detach) ? result.GetValue(_detach) : !globals.Terminal.HasOutput)
        {
            return;
        }

        var name = changed.Spec.Annotations.Name;
        var display = DisplayOf(globals, name, result.GetValue(_quiet));
        var wait = new ConvergenceWait(ReadAsync, display, TimeProvider.System);
        try
        {
            await WaitGuard.RunAsync(
                globals,
                "the operation",
                $"\"swarmctl service ps {name}\"",
                () => wait.RunAsync(changed, cancellationToken),
                cancellationToken);
        }
        catch (CommandException e)
        {
            // After an interruption, only the row says what the service waits for.
            if (!cancellationToken.IsCancellationRequested)
            {
                globals.Live.Remove(name);
            }

            var report = new FailureReport(globals, result);
            if (await report.FindTaskAsync(wait.FailedTaskId, cancellationToken) is { } task)
            {
                await report.WriteTaskAsync(task, e.Message, cancellationToken);
            }

            if (wait.Last is { PreviousSpec: not null, UpdateStatus.State: UpdateStatus.Types.UpdateState.Paused })
            {
                await globals.Error.WriteLineAsync($"To go back, run \"swarmctl service rollback {name}\".");
                await new RollbackHints(globals.Connect(result), globals.Error)
                    .WriteAsync(wait.Last, cancellationToken);
            }

            throw;
        }
        finally
        {
            StackReport.Warn(globals, wait.Warnings);
        }

        async Task<ServiceAssessment?> ReadAsync(CancellationToken stop)
        {
            var reader = new AssessmentReader(globals.Connect(result));
            var states = await reader.ReadAsync([changed.Id], stop);
            return states.Count == 0 ? null : states[0];
        }
    }

    // Progress goes to standard error, so that standard output has only the ID.
    private static IProgressDisplay DisplayOf(GlobalOptions globals, string name, bool isQuiet) =>
        globals.Live.IsOn && !isQuiet
            ? new TerminalDisplay(globals.Live, name)
            : new LineDisplay(isQuiet ? TextWriter.Null : globals.Error);
}
