using SwarmOrleans.Contracts;
using SwarmOrleans.Orchestration;
using SwarmOrleans.Store;

namespace SwarmOrleans.Control.Projects;

/// <summary>Finds the migrations whose work is gone, because a dependency has started again empty. Pure.</summary>
internal static class FreshData
{
    /// <summary>The unchanged migrations that a deployment has to run again.</summary>
    /// <param name="view">The state before the deployment.</param>
    /// <param name="request">The deployment.</param>
    /// <param name="planned">The services that it creates or changes.</param>
    public static List<string> MigrationsToRepeat(
        StoreView view, DeployStackRequest request, IEnumerable<PlannedService> planned)
    {
        var repeated = new List<string>();
        if (request.OneOffService is not null || request.Intent == ChangeIntent.Scale)
        {
            return repeated;
        }

        var changes = planned.ToLookup(service => service.Spec.Annotations.Name, StringComparer.OrdinalIgnoreCase);
        var migrations = ReleaseJudge.MigrationsAmong(request.Services);
        foreach (var spec in request.Services)
        {
            var name = spec.Annotations.Name;
            var isMigration = migrations.Contains(name)
                || view.FindByName<Service>(name)?.Spec.Task.Project is { IsMigration: true };
            if (!isMigration || CompletionOf(view, name) is not { } completion)
            {
                continue;
            }

            foreach (var dependency in DependenciesOf(view, spec))
            {
                if (changes[dependency].Any(GetsOtherData) || HasNewerData(view, dependency, completion))
                {
                    repeated.Add(name);
                    break;
                }
            }
        }

        return repeated;
    }

    // Null unless its last run has succeeded.
    private static DateTimeOffset? CompletionOf(StoreView view, string name)
    {
        if (view.FindByName<Service>(name) is not { } migration)
        {
            return null;
        }

        var last = view.Tasks.OfService(migration.Id).InTime().LastOrDefault();
        return last?.Observed() == TaskState.Complete ? last.StateTime() : null;
    }

    // Also the indirect ones, such as a database behind a connection pool.
    private static HashSet<string> DependenciesOf(StoreView view, ServiceSpec migration)
    {
        var reached = new HashSet<string>(StringComparer.OrdinalIgnoreCase);
        var queue = new Queue<ServiceSpec>([migration]);
        while (queue.TryDequeue(out var spec))
        {
            foreach (var dependency in spec.DependsOn)
            {
                if (reached.Add(dependency.Service) && view.FindByName<Service>(dependency.Service) is { } service)
                {
                    queue.Enqueue(service.Spec);
                }
            }
        }

        return reached;
    }

    private static bool GetsOtherData(PlannedService change) =>
        change.Stored is null || !SourcesOf(change.Stored.Spec).IsSubsetOf(SourcesOf(change.Spec));

    private static HashSet<string> SourcesOf(ServiceSpec spec)
    {
        var mounts = (spec.Task.Container?.Mounts ?? []).Where(UpdateOrders.IsWritableVolume);
        return [.. mounts.Select(mount => mount.Source)];
    }

    // A move or a restore keeps a claim, and giving up a volume's data removes it.
    private static bool HasNewerData(StoreView view, string name, DateTimeOffset completion)
    {
        if (view.FindByName<Service>(name) is not { } service)
        {
            return false;
        }

        var claims = view.LocalVolumes.ClaimsBy(service.Spec.Annotations.Name)
            .Where(claim => claim.Role == VolumeClaim.Types.Role.Writer)
            .ToList();
        return IsNewer(service.Meta) || (claims.Count > 0 && claims.TrueForAll(claim => IsNewer(claim.Meta)));

        bool IsNewer(Meta meta) => meta.CreatedAt?.ToDateTimeOffset() > completion;
    }
}
