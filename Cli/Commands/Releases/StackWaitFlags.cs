using System.CommandLine;
using SwarmOrleans.Cli.Contexts;
using SwarmOrleans.Cli.Flags;
using SwarmOrleans.Cli.Platform;
using SwarmOrleans.Cli.Progress;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.Cli.Commands.Releases;

/// <summary>Makes a deployment wait until each service has converged or failed, unless detached.</summary>
internal sealed class StackWaitFlags
{
    private readonly Option<bool> _detach = new("--detach", "-d") { Description = "return immediately instead of waiting for the services to converge" };
    private readonly Option<bool> _quiet = new("--quiet", "-q") { Description = "do not show progress" };
    private readonly SecondsFlag _limit = SecondsFlag.WaitTimeout();

    public void AddTo(Command command)
    {
        command.Add(_detach);
        command.Add(_quiet);
        command.Add(_limit);
    }

    /// <exception cref="CommandException">The flags contradict each other.</exception>
    public void Validate(ParseResult result)
    {
        if (_limit.Read(result) is not null && result.GetValue(_detach))
        {
            throw new CommandException("--detach cannot be combined with --wait-timeout");
        }
    }

    /// <exception cref="CommandException">The deployment has not succeeded.</exception>
    public async Task WaitAsync(
        GlobalOptions globals,
        ParseResult result,
        DeploymentWait deployment,
        IReadOnlyCollection<StackChange> services,
        CancellationToken cancellationToken)
    {
        if (result.GetValue(_detach))
        {
            return;
        }

        var wait = new StackWait(ReadAsync, StackDisplays.Of(globals, result.GetValue(_quiet)), TimeProvider.System)
        {
            Unchanged = [.. services.Where(s => s.Action == StackChange.Types.Action.Keep).Select(s => s.Id)],
            Jobs = [.. StackWait.JobsAmong(services.Select(s => s.NewSpec))],
            Release = deployment.Release,
        };
        await deployment.RunAsync(RunAsync, _limit.Read(result), cancellationToken);

        async Task<IReadOnlyList<ServiceFailure>> RunAsync(CancellationToken stop)
        {
            try
            {
                return await wait.RunAsync(services.Select(s => s.Id), stop);
            }
            finally
            {
                StackReport.Warn(globals, wait.Warnings);
            }
        }

        Task<IReadOnlyList<ServiceAssessment>> ReadAsync(IReadOnlyCollection<string> ids, CancellationToken stop) =>
            new AssessmentReader(globals.Connect(result)).ReadAsync(ids, stop);
    }
}
