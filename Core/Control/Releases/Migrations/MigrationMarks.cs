using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Objects;
using SwarmOrleans.Orchestration.Objects;
using SwarmOrleans.Orchestration.Releases;
using SwarmOrleans.Store;

namespace SwarmOrleans.Control.Releases;

/// <summary>Marks a project's migrations in their specs, because the scheduler sees only a task. Pure.</summary>
internal static class MigrationMarks
{
    /// <param name="view">The cluster state.</param>
    /// <param name="spec">The completed spec, which is modified.</param>
    /// <param name="stored">The deployed service; null for a new one.</param>
    /// <param name="request">The deployment, which may have only some of the project's services.</param>
    public static void Apply(StoreView view, ServiceSpec spec, Service? stored, DeployStackRequest request)
    {
        if (spec.Task.Project is not { } project)
        {
            return;
        }

        // The mark alone must not run a migration again.
        project.IsMigration = stored?.Spec.Task.Project?.IsMigration == true;
        var keepsTasks = stored is not null
            && NormalSpec.Equal(stored.Spec.Task, new TaskSpec(spec.Task) { Placement = stored.Spec.Task.Placement });
        if (keepsTasks)
        {
            return;
        }

        var canExit = spec is { Replicated: not null, Task.Restart: { } restart }
            && restart.Condition != RestartPolicy.Types.RestartCondition.Any;
        var deployed = view.All<Service>()
            .Select(service => service.Spec)
            .Where(other => StackLabels.BelongsTo(request.Name, other.Annotations));
        var specs = request.Services.UnionBy(deployed, other => other.Annotations?.Name);
        project.IsMigration = canExit && ReleaseJudge.MigrationsAmong(specs).Contains(spec.Annotations.Name);
    }
}
