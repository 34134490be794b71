using SwarmOrleans.Contracts;

namespace SwarmOrleans.Cli.Progress;

/// <summary>Follows one service of a <see cref="StackWait"/> to its goal.</summary>
internal sealed class ServiceWatch(TimeProvider time, WaitGoal goal, bool isUnchanged, TimeSpan dependencyGrace)
{
    public const string HasExited = "its task has exited with status 0";

    private readonly StartWatch _start = new(time) { IsUnchanged = isUnchanged };
    private readonly FailureWatch _failures = new(time);
    private readonly PlacementWatch _placement = new(time);
    private readonly GracePeriod _failedDependency = new(time, dependencyGrace);
    private readonly ConvergenceWatch _convergence = new(time)
    {
        IsUnchanged = isUnchanged,
        SkipsMonitor = goal == WaitGoal.Healthy,
    };

    /// <summary>It must exit, not just run.</summary>
    public bool IsMigration { get; init; }

    /// <summary>The wait also ends if its tasks cannot be placed.</summary>
    public bool EndsIfUnplaced { get; init; }

    /// <summary>The first task that has failed; null for none.</summary>
    public SwarmTask? FirstFailure => _failures.First;

    /// <param name="now">The service and its tasks.</param>
    /// <param name="others">The other services whose wait has ended badly.</param>
    public ConvergenceStatus Observe(ServiceState now, IReadOnlyList<ServiceFailure> others)
    {
        if (now.Service.DependencyWait is { } wait && now.Service.Spec.Schedule is null)
        {
            return OfHeldRollout(now, wait, others.FirstOrDefault(other => other.Service == wait.Service));
        }

        if (goal == WaitGoal.Released)
        {
            return new ConvergenceStatus(Convergence.Of(now.Service, now.UpToDate), "", Outcome.Done);
        }

        var givesUp = _failures.Observe(now);
        var status = goal == WaitGoal.Started ? _start.Observe(now) : OfConvergence(now);
        if (status.Outcome != Outcome.None)
        {
            return status;
        }

        if (EndsIfUnplaced && _placement.Observe(now, status.Progress) is { } obstacle)
        {
            return status with { Note = obstacle, Outcome = Outcome.Unplaced };
        }

        return givesUp is null ? status : status with { Note = givesUp, Outcome = Outcome.Failed };
    }

    private ConvergenceStatus OfHeldRollout(ServiceState now, DependencyWait wait, ServiceFailure? dependency)
    {
        var progress = Convergence.Of(now.Service, now.UpToDate);
        var status = new ConvergenceStatus(progress, wait.Message, Outcome.None);
        if (dependency is { IsUnplaced: true })
        {
            return status with { Outcome = Outcome.Unplaced };
        }

        if (!_failedDependency.IsOver(wait.Failed || dependency is not null))
        {
            return status;
        }

        var note = wait.Failed ? wait.Message : $"its dependency {wait.Service} has failed";
        return status with { Note = note, Outcome = Outcome.Failed };
    }

    private ConvergenceStatus OfConvergence(ServiceState now)
    {
        var status = _convergence.Observe(now.Service, now.UpToDate);
        var spec = now.Service.Spec;
        var isMonitored = IsMigration && status.Note == ConvergenceWatch.Verifying;
        if ((status.Outcome != Outcome.Done && !isMonitored) || spec.Schedule is not null)
        {
            return status;
        }

        if (IsMigration)
        {
            var canExit = spec.Task.Restart is { Condition: not RestartPolicy.Types.RestartCondition.Any };
            var isRunning = canExit && !status.Progress.HasCompleted;
            if (isRunning)
            {
                return status with { Note = "waiting for it to exit", Outcome = Outcome.None };
            }

            return canExit && !isMonitored ? status with { Note = "the migration has succeeded" } : status;
        }

        if (goal != WaitGoal.Converged && !status.Progress.IsJob && status.Progress.Exited is { } exited)
        {
            return status with { Note = HasExited, Outcome = Outcome.Failed, Task = exited };
        }

        return status;
    }
}
