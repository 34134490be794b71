using SwarmOrleans.Contracts;

namespace SwarmOrleans.Cli.Progress;

/// <summary>Waits until a service has converged and stays stable for its monitor period.</summary>
/// <param name="read">Reads the service and those of its tasks that are up to date.</param>
/// <param name="display">Is shown how far it is.</param>
/// <param name="time">The clock.</param>
internal sealed class ConvergenceWait(Func<CancellationToken, Task<(Service Service, IReadOnlyList<SwarmTask> Tasks)>> read, IProgressDisplay display, TimeProvider time)
{
    /// <summary>Collects the warnings of the tasks that were seen.</summary>
    public SortedSet<string> Warnings { get; } = new(StringComparer.Ordinal);

    /// <exception cref="CommandException">The update is paused.</exception>
    public async Task RunAsync(CancellationToken cancellationToken)
    {
        var watch = new ConvergenceWatch(time);
        while (true)
        {
            var pause = new PollInterval(time);
            var (service, tasks) = await read(cancellationToken);
            var status = watch.Observe(service, tasks);
            Warnings.UnionWith(status.Progress.Warnings);
            switch (status.Outcome)
            {
                case Outcome.Failed:
                    throw new CommandException(status.Note);
                case Outcome.None:
                    display.Show(status.Progress, status.Note);
                    await pause.WaitAsync(cancellationToken);
                    break;
                default:
                    display.Show(status.Progress, "");
                    display.End(status.Note);
                    return;
            }
        }
    }
}
