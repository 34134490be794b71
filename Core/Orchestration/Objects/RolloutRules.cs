using Google.Protobuf.WellKnownTypes;
using SwarmOrleans.Contracts;
using Rule = SwarmOrleans.Contracts.RolloutStatus.Types.Rule;
using State = SwarmOrleans.Contracts.UpdateStatus.Types.UpdateState;

namespace SwarmOrleans.Orchestration.Objects;

/// <summary>The settings that a rollout follows where its spec is silent (REL-3, REL-4). Pure.</summary>
internal static class RolloutRules
{
    public static readonly TimeSpan DefaultDeadline = TimeSpan.FromMinutes(5);
    public static readonly TimeSpan DefaultMonitor = TimeSpan.FromSeconds(5);

    /// <summary>The settings of the update or rollback that is in progress, or would be.</summary>
    public static UpdateConfig ConfigOf(Service service)
    {
        var isRollback = service.UpdateStatus?.State is State.RollbackStarted or State.RollbackPaused;
        var config = isRollback ? RollbackOf(service.Spec) : UpdateOf(service.Spec);
        if (service.Rollout?.Backend is { } defaults && !(isRollback && service.Spec.Rollback is not null))
        {
            config = WithBackendDefaults(config, defaults, service.Spec);
        }

        var hasDefaultDeadline = service.Rollout?.Rule == Rule.Release || service.Spec.IsRouted();
        if (config.ProgressDeadline is null && hasDefaultDeadline)
        {
            return new UpdateConfig(config) { ProgressDeadline = Duration.FromTimeSpan(DefaultDeadline) };
        }

        return config;
    }

    public static UpdateConfig UpdateOf(ServiceSpec spec) => spec.Update ?? new UpdateConfig { Parallelism = 1 };

    public static UpdateConfig RollbackOf(ServiceSpec spec) => spec.Rollback ?? new UpdateConfig
    {
        Parallelism = 1,
        Order = spec.Update?.Order ?? default,
        Defaults = spec.Update?.Defaults?.Order == true ? new UpdateDefaults { Order = true } : null,
    };

    /// <summary>A new task's failure counts even after its own monitor period.</summary>
    public static bool CountsUntilEnd(Service service, UpdateConfig config) =>
        service.Rollout is { Rule: not Rule.Docker } && (config.Monitor is null || config.Defaults?.Monitor == true);

    /// <summary>Both specs lead to the same tasks.</summary>
    public static bool HaveSameTasks(ServiceSpec first, ServiceSpec second) =>
        NormalSpec.Equal(first.Task, second.Task) && NormalSpec.Equal(first.Endpoint, second.Endpoint);

    /// <summary>Keeps the cause of a pause or rollback, which the update status loses.</summary>
    public static void NoteFailure(Service service, string cause, string taskId)
    {
        service.Rollout ??= new RolloutStatus();
        service.Rollout.PausedByOperator = false;
        if (service.Rollout.Failure.Length == 0)
        {
            service.Rollout.Failure = cause;
            service.Rollout.FailedTaskId = taskId;
        }
    }

    /// <summary>False for a service that follows SwarmKit, which stops the old task in any case.</summary>
    public static bool KeepsWorkingTasks(Service service) =>
        service.KeepsWorkingTasks || service.Rollout is { Rule: not RolloutStatus.Types.Rule.Docker };

    // They are not in the spec, since each release finds out anew whether the service is a backend (REL-20).
    private static UpdateConfig WithBackendDefaults(UpdateConfig config, UpdateDefaults defaults, ServiceSpec spec)
    {
        var startsFirst = defaults.Order && UpdateOrders.ObstacleOf(spec) is null;
        return new UpdateConfig(config)
        {
            Defaults = defaults,
            Order = startsFirst ? UpdateConfig.Types.UpdateOrder.StartFirst : config.Order,
            FailureAction = defaults.FailureAction ? UpdateConfig.Types.FailureAction.Rollback : config.FailureAction,
        };
    }
}
