using Google.Protobuf.WellKnownTypes;
using SwarmOrleans.Agent.Abstractions;
using SwarmOrleans.Contracts;
using SwarmOrleans.Utilities.Retries;
using Cause = SwarmOrleans.Contracts.ContainerExit.Types.Cause;
using Condition = SwarmOrleans.Contracts.RestartPolicy.Types.RestartCondition;
using Phase = SwarmOrleans.Contracts.ContainerLifecycle.Types.Phase;

namespace SwarmOrleans.Agent.Lifecycle;

/// <summary>What follows from a container's state and its restart policy (LIF-1, LIF-3). Pure.</summary>
internal static class RestartRules
{
    private const int MaxAttemptTimes = 1000;
    private static readonly TimeSpan DefaultDelay = TimeSpan.FromSeconds(1);
    private static readonly Backoff Restarts = new(TimeSpan.FromMilliseconds(100), TimeSpan.FromMinutes(1));

    // As with Docker, a container that has run this long starts again without backoff.
    private static readonly TimeSpan StableTime = TimeSpan.FromSeconds(10);

    // A server that detaches, or only prints its usage, exits with 0 sooner.
    private static readonly TimeSpan MinWorkTime = TimeSpan.FromSeconds(1);

    /// <summary>Whether the container has been started since the lifecycle was noted.</summary>
    public static bool IsNewStart(ContainerLifecycle lifecycle, ContainerObservation container) =>
        container.State != RunState.Created && lifecycle.StartedAt?.ToDateTimeOffset() != container.StartedAt;

    public static ContainerLifecycle AfterStart(ContainerLifecycle lifecycle, ContainerObservation container) =>
        new(lifecycle)
        {
            Phase = Phase.Starting,
            Starts = lifecycle.Starts + 1,
            StartedAt = container.StartedAt.ToTimestamp(),
            WasHealthy = false,
            RestartAt = null,
        };

    /// <summary>The phase is RESTARTING if the agent is to stop the container as unhealthy.</summary>
    public static ContainerLifecycle WhileUp(
        ContainerLifecycle lifecycle,
        ContainerObservation container,
        RestartPolicy? policy,
        DateTimeOffset now,
        bool isReady)
    {
        var next = lifecycle.Clone();
        if (container.State == RunState.Paused)
        {
            next.Phase = Phase.Paused;
        }
        else if (container.Health == HealthState.Unhealthy)
        {
            var restarts = lifecycle.WasHealthy && RestartsUnhealthy(lifecycle, policy, now);
            next.Phase = restarts ? Phase.Restarting : Phase.Unhealthy;
        }
        else
        {
            next.WasHealthy |= container.Health == HealthState.Healthy && isReady;
            next.Phase = next.WasHealthy ? Phase.Running : Phase.Starting;
        }

        var isStable = next.Phase == Phase.Running && now - container.StartedAt >= StableTime;
        if (isStable)
        {
            next.ConsecutiveCleanExits = Math.Min(next.ConsecutiveCleanExits, 1);
            next.ConsecutiveFailures = 0;
            next.EarlierFailures = 0;
        }

        return next;
    }

    /// <summary>Whether the lifecycle has yet to note the exit of a container that is down.</summary>
    public static bool IsNewExit(ContainerLifecycle lifecycle, ContainerObservation container)
    {
        var isNoted = lifecycle.Phase is Phase.Restarting or Phase.Stopped
            && lifecycle.LastExit?.Time?.ToDateTimeOffset() == container.FinishedAt;
        return container.State == RunState.Exited && !isNoted;
    }

    /// <summary>The phase is RESTARTING, STOPPED, or else the task ends.</summary>
    /// <param name="lifecycle">Before the exit.</param>
    /// <param name="container">The container that has exited.</param>
    /// <param name="cause">Why it has.</param>
    /// <param name="policy">Null for the default.</param>
    /// <param name="mayHaveRebooted">This agent has not seen the container run.</param>
    /// <param name="isWorker">It may exit with 0 when it has done some work.</param>
    public static (ContainerLifecycle Next, bool EndsTask) AfterExit(
        ContainerLifecycle lifecycle,
        ContainerObservation container,
        Cause cause,
        RestartPolicy? policy,
        bool mayHaveRebooted,
        bool isWorker = false)
    {
        var time = container.FinishedAt.ToTimestamp();
        var exit = new ContainerExit { Code = container.ExitCode, Cause = cause, Time = time };
        var next = new ContainerLifecycle(lifecycle) { Phase = Phase.Stopped, LastExit = exit, RestartAt = null };
        next.ConsecutiveCleanExits = 0;
        if (cause is Cause.EngineClient or Cause.Command)
        {
            return (next, false);
        }

        var isInterrupted = cause == Cause.EngineRestart;
        var hasFailed = container.ExitCode != 0 || cause == Cause.Unhealthy || (isInterrupted && mayHaveRebooted);
        var isWanted = ConditionOf(policy) == Condition.Any
            || (ConditionOf(policy) == Condition.OnFailure && hasFailed);
        if (!isWanted)
        {
            return (next, !isInterrupted);
        }

        var delay = TimeSpan.Zero;
        if (!isInterrupted)
        {
            if (!HasAttemptLeft(lifecycle, policy, container.FinishedAt))
            {
                next.IsExhausted = true;
                return (next, true);
            }

            var wasStable = container.FinishedAt - container.StartedAt >= StableTime;
            var hasWorked = !hasFailed
                && container.FinishedAt - container.StartedAt >= MinWorkTime
                && (lifecycle.WasHealthy || container.HealthPoll is null);
            if (isWorker && hasWorked)
            {
                next.CleanExits++;
                next.ConsecutiveCleanExits = wasStable ? 1 : lifecycle.ConsecutiveCleanExits + 1;
                next.ConsecutiveFailures = 0;
                next.EarlierFailures = 0;
                CountAttempt(next, policy, container.FinishedAt);
            }
            else
            {
                CountFailure(next, policy, container.FinishedAt, wasStable);
            }

            delay = BackoffOf(next, policy);
        }

        next.Phase = Phase.Restarting;
        next.Restarts++;
        next.RestartAt = (container.FinishedAt + delay).ToTimestamp();
        return (next, false);
    }

    /// <summary>A refused start of a container that has run is a failure in place. Null if the task fails.</summary>
    public static ContainerLifecycle? AfterRefusal(
        ContainerLifecycle lifecycle, RestartPolicy? policy, DateTimeOffset now)
    {
        if (lifecycle.Starts == 0 || ConditionOf(policy) == Condition.None || !HasAttemptLeft(lifecycle, policy, now))
        {
            return null;
        }

        var next = lifecycle.Clone();
        CountFailure(next, policy, now, wasStable: false);
        next.RestartAt = (now + BackoffOf(next, policy)).ToTimestamp();
        return next;
    }

    /// <summary>A start on request does not wait, and gives the policy all its attempts back.</summary>
    public static ContainerLifecycle AfterStartCommand(ContainerLifecycle lifecycle)
    {
        var next = new ContainerLifecycle(lifecycle)
        {
            Phase = Phase.Restarting,
            RestartAt = null,
            ConsecutiveFailures = 0,
            ConsecutiveCleanExits = 0,
            EarlierFailures = 0,
            Attempts = 0,
        };
        next.AttemptTimes.Clear();
        return next;
    }

    /// <summary>The rest of the delay. A clock that was set back cannot make it longer than a whole one.</summary>
    public static TimeSpan RemainingDelay(ContainerLifecycle lifecycle, RestartPolicy? policy, DateTimeOffset now)
    {
        var remaining = lifecycle.RestartAt?.ToDateTimeOffset() - now ?? TimeSpan.Zero;
        return remaining > BackoffOf(lifecycle, policy) ? TimeSpan.Zero : remaining;
    }

    /// <summary>The policy's delay, doubled for each further failure in a row.</summary>
    public static TimeSpan Backoff(RestartPolicy? policy, uint consecutiveFailures)
    {
        var delay = policy?.Delay?.ToTimeSpan() ?? DefaultDelay;
        if (consecutiveFailures <= 1 || delay >= Restarts.Max)
        {
            return delay;
        }

        var backoff = Restarts with { First = Restarts.Clamp(delay) };
        return backoff.At(consecutiveFailures - 1);
    }

    /// <summary>The task's error while it is in this phase; empty for none.</summary>
    public static string ErrorOf(ContainerStatus container)
    {
        var exit = container.Lifecycle?.LastExit?.Describe();
        return container.Lifecycle?.Phase switch
        {
            Phase.Unhealthy => "unhealthy container",
            Phase.Restarting when container.Pid != 0 => "restarting: unhealthy container",
            Phase.Restarting when exit is not null => $"restarting after {exit}",
            Phase.Stopped when container.Lifecycle.IsSuspended => "stopped for a backup of its volume",
            Phase.Stopped => StopReasonOf(container.Lifecycle.LastExit),
            Phase.Paused => "paused through the engine",
            _ => "",
        };
    }

    private static TimeSpan BackoffOf(ContainerLifecycle lifecycle, RestartPolicy? policy) =>
        Backoff(policy, lifecycle.EarlierFailures + lifecycle.ConsecutiveFailures + lifecycle.ConsecutiveCleanExits);

    private static string StopReasonOf(ContainerExit? exit)
    {
        var agent = exit?.Cause switch
        {
            Cause.EngineClient => "through the engine",
            Cause.EngineRestart => "by a restart of its engine or machine",
            _ => "by a command",
        };
        return exit is null ? "stopped" : FormattableString.Invariant($"stopped {agent}, with exit status {exit.Code}");
    }

    private static Condition ConditionOf(RestartPolicy? policy) => policy?.Condition ?? Condition.Any;

    // A container that the policy would leave down is of more use running.
    private static bool RestartsUnhealthy(ContainerLifecycle lifecycle, RestartPolicy? policy, DateTimeOffset now) =>
        policy?.KeepUnhealthy != true
        && ConditionOf(policy) != Condition.None
        && HasAttemptLeft(lifecycle, policy, now);

    private static bool HasAttemptLeft(ContainerLifecycle lifecycle, RestartPolicy? policy, DateTimeOffset now)
    {
        if (policy is null || policy.MaxAttempts == 0)
        {
            return true;
        }

        var window = policy.Window?.ToTimeSpan() ?? TimeSpan.Zero;
        if (window <= TimeSpan.Zero)
        {
            return lifecycle.Attempts < policy.MaxAttempts;
        }

        return (ulong)lifecycle.AttemptTimes.Count(time => now - time.ToDateTimeOffset() < window) < policy.MaxAttempts;
    }

    private static void CountFailure(ContainerLifecycle next, RestartPolicy? policy, DateTimeOffset at, bool wasStable)
    {
        next.ConsecutiveFailures = wasStable ? 1 : next.ConsecutiveFailures + 1;
        next.EarlierFailures = wasStable ? 0 : next.EarlierFailures;
        next.ConsecutiveCleanExits = 0;
        next.Failures++;
        CountAttempt(next, policy, at);
    }

    private static void CountAttempt(ContainerLifecycle next, RestartPolicy? policy, DateTimeOffset at)
    {
        next.Attempts++;
        if (policy is { MaxAttempts: > 0, Window: not null })
        {
            next.AttemptTimes.Add(at.ToTimestamp());
            if ((ulong)next.AttemptTimes.Count > Math.Min(policy.MaxAttempts, MaxAttemptTimes))
            {
                next.AttemptTimes.RemoveAt(0);
            }
        }
    }
}
