using SwarmOrleans.Compose.Stacks;
using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Calls;
using SwarmOrleans.Store;

namespace SwarmOrleans.Control.Access;

/// <summary>A stack becomes the owner of a local volume by being the first to mount it.</summary>
internal static class VolumeOwnership
{
    public static string? OwnerOf(StoreView view, string volume) => view.Cluster?.StackGrants.FirstOrDefault(g => g.OwnedVolumes.Contains(volume))?.Stack;

    /// <summary>The named volumes that the stack neither owns nor was granted.</summary>
    public static IEnumerable<string> Missing(StackGrants grants, TaskSpec task) => task.Container.Mounts
        .Where(m => m is { Type: Mount.Types.Type.Volume, Source.Length: > 0 } && !IsOwnAnonymous(m, task))
        .Select(m => m.Source)
        .Where(name => !grants.OwnedVolumes.Contains(name) && !grants.Cover(GrantKind.Volume, name)).Distinct();

    /// <summary>Adds the missing volumes to those that the stack owns.</summary>
    /// <exception cref="UseCaseException">One is outside the stack's namespace, or may hold somebody else's data.</exception>
    public static void Take(StoreView view, StackGrants grants, TaskSpec task)
    {
        foreach (var name in Missing(view.GrantsOf(grants.Stack), task))
        {
            if (!LocalMounts.IsVolumeName(name) || !name.StartsWith(StackNames.Scoped(grants.Stack, ""), StringComparison.Ordinal) || IsKnown(view, name))
            {
                grants.Require(GrantKind.Volume, name);
            }

            grants.OwnedVolumes.Add(name);
        }
    }

    /// <summary>The anonymous volumes of a service. Its stack takes them over when the service is removed.</summary>
    public static List<string> AnonymousOf(StoreView view, Service service)
    {
        var claimed = view.LocalVolumes.ClaimsBy(service.Spec.Annotations.Name).Select(claim => claim.Volume);
        var own = claimed.Where(name => name.EndsWith($".{service.Id}", StringComparison.Ordinal));
        return [.. own.Where(name => OwnerOf(view, name) is null).Distinct()];
    }

    // Its name has the id of the service that mounts it.
    private static bool IsOwnAnonymous(Mount mount, TaskSpec task) =>
        task.Project is { } project && mount.Source == AnonymousVolumes.SourceOf(mount.Target, project);

    private static bool IsKnown(StoreView view, string name) =>
        OwnerOf(view, name) is not null || view.LocalVolumes.CopiesOf(name).Count > 0 || view.LocalVolumes.ClaimsOf(name).Count > 0
        || view.All<Service>().Any(s => s.Spec.Task?.Container?.Mounts.Any(m => m.Source == name) == true);
}
