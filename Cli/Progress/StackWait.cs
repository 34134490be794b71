using SwarmOrleans.Contracts;

namespace SwarmOrleans.Cli.Progress;

/// <summary>Waits until every service of a deployment has converged or failed.</summary>
/// <param name="read">Reads services by their ids.</param>
/// <param name="display">Is shown a line for each service.</param>
/// <param name="time">The clock.</param>
internal sealed class StackWait(
    Func<IReadOnlyCollection<string>, CancellationToken, Task<IReadOnlyList<ServiceState>>> read, IStackDisplay display, TimeProvider time)
{
    /// <summary>The IDs of the services that the deployment left as they were.</summary>
    public HashSet<string> Unchanged { get; init; } = [];

    /// <summary>The names of the services that must exit, not just run.</summary>
    public HashSet<string> Jobs { get; init; } = [];

    /// <summary>Collects the warnings of the tasks that were seen.</summary>
    public SortedSet<string> Warnings { get; } = new(StringComparer.Ordinal);

    /// <summary>The names of the services whose completion another one waits for.</summary>
    public static IEnumerable<string> JobsAmong(IEnumerable<ServiceSpec> services) =>
        services.SelectMany(s => s.DependsOn).Where(d => d.Condition == ServiceDependency.Types.Condition.Completed).Select(d => d.Service);

    /// <returns>The services that have failed.</returns>
    public async Task<IReadOnlyList<ServiceFailure>> RunAsync(IEnumerable<string> serviceIds, CancellationToken cancellationToken)
    {
        var waiting = serviceIds.ToDictionary(id => id, id => new Waiting(new ConvergenceWatch(time) { IsUnchanged = Unchanged.Contains(id) }, new FailureWatch(time)), StringComparer.Ordinal);
        var lines = new SortedDictionary<string, string>(StringComparer.Ordinal);
        var failures = new List<ServiceFailure>();
        while (waiting.Count > 0)
        {
            var pause = new PollInterval(time);
            var found = (await read(waiting.Keys, cancellationToken)).ToDictionary(f => f.Service.Id, StringComparer.Ordinal);
            foreach (var (id, watches) in waiting.ToList())
            {
                if (!found.TryGetValue(id, out var now))
                {
                    // The service was removed, so there is nothing to wait for.
                    waiting.Remove(id);
                    continue;
                }

                var (status, failure) = watches.Observe(now, Jobs.Contains(now.Service.Spec.Annotations.Name), failures);
                lines[now.Service.Spec.Annotations.Name] = Line(status, watches.Failures);
                Warnings.UnionWith(status.Progress.Warnings.Select(w => $"{now.Service.Spec.Annotations.Name}: {w}"));
                _ = status.Outcome != Outcome.None && waiting.Remove(id);
                if (failure is not null)
                {
                    failures.Add(failure);
                }
            }

            display.Show(lines);
            if (waiting.Count > 0)
            {
                await pause.WaitAsync(cancellationToken);
            }
        }

        return failures;
    }

    private static string Line(ConvergenceStatus status, FailureWatch failures)
    {
        var error = failures.First?.Status.Err ?? status.Progress.Slots.FirstOrDefault(p => !p.IsDone && p.Error.Length > 0)?.Error;
        return string.Join("; ", new[] { LineDisplay.Summary(status.Progress), status.Note, status.Outcome == Outcome.Done ? null : error }.Where(t => !string.IsNullOrEmpty(t)));
    }

    private sealed record Waiting(ConvergenceWatch Convergence, FailureWatch Failures)
    {
        public (ConvergenceStatus Observe, ServiceFailure? Failure) Observe(ServiceState now, bool isJob, List<ServiceFailure> failures)
        {
            var givesUp = now.Service.DependencyWait is not { } wait ? Failures.Observe(now)
                : failures.Exists(f => f.Service == wait.Service) ? $"its dependency {wait.Service} has failed"
                : null;
            var status = Convergence.Observe(now.Service, now.UpToDate);
            if (isJob && status is { Outcome: Outcome.Done, Progress.HasCompleted: false } && now.Service.Spec is { Schedule: null, Task.Restart.Condition: not RestartPolicy.Types.RestartCondition.Any })
            {
                status = status with { Note = "waiting for it to exit", Outcome = Outcome.None };
            }

            if (status.Outcome == Outcome.None && givesUp is not null)
            {
                status = status with { Note = givesUp, Outcome = Outcome.Failed };
            }

            return (status, status.Outcome is Outcome.Failed or Outcome.RolledBack ? new ServiceFailure(now.Service.Spec.Annotations.Name, status.Note, Failures.First) : null);
        }
    }
}

/// <summary>A service that failed to converge.</summary>
/// <param name="Service">Its name.</param>
/// <param name="Reason">In words.</param>
/// <param name="Task">Its first task that has failed; null when none has.</param>
internal sealed record ServiceFailure(string Service, string Reason, SwarmTask? Task);
