using SwarmOrleans.Compose.Stacks;
using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Calls;
using SwarmOrleans.Control.Objects;
using SwarmOrleans.Store;

namespace SwarmOrleans.Control.Access;

/// <summary>Authorizes a deployer's transaction. It sees specs as they would be stored, so labels, rollbacks and stack files need no rules of their own.</summary>
internal static class DeployerWrites
{
    /// <summary>Checks each write, and sets the owner of new objects.</summary>
    /// <returns>The services that get a new spec.</returns>
    /// <exception cref="UseCaseException">A write is denied.</exception>
    public static List<Service> Admit(DeployerScope scope, StoreTransaction transaction)
    {
        var changed = new List<Service>();
        foreach (var (kind, id, item) in transaction.Objects)
        {
            var stored = scope.View.Find(kind, id);
            if ((stored ?? item) is null || OnlyResetsWait(stored, item) || OnlyForgetsSource(stored, item))
            {
                continue;
            }

            // No request supplies its content: it follows from the services, which are checked.
            if (kind == ObjectKind.StackOrder)
            {
                continue;
            }

            if ((stored ?? item) is StoredImage image)
            {
                DeployerImages.RequireOwned(scope.Stacks, image.Name);
                continue;
            }

            // Specs are written only with their release, and a rollback checks them like any other.
            if (kind is ObjectKind.Release or ObjectKind.ReleaseSpecs)
            {
                if ((stored ?? item) is Release release && !scope.Covers(release.Stack))
                {
                    throw scope.NotOwned($"stack {release.Stack}");
                }

                continue;
            }

            var owner = stored is null ? AssignOwner(scope, item!) : scope.RequireOwned(stored);
            if (item is not (null or Service { PendingDelete: true } or Network { PendingDelete: true }))
            {
                StackObjects.Check(kind.ToString().ToLowerInvariant(), Ownership.AnnotationsOf(item), () => Check(scope.View, owner, stored, item));
                changed.AddRange(item is Service service ? [service] : []);
            }
        }

        return changed;
    }

    /// <summary>Checks a service that is not frozen and will not be stored.</summary>
    /// <returns>The stack that would own it.</returns>
    /// <exception cref="UseCaseException">Storing it would be denied.</exception>
    public static string AdmitUnstored(DeployerScope scope, Service service)
    {
        var stored = scope.View.FindByName<Service>(service.Spec.Annotations.Name);
        var owner = stored is null ? AssignOwner(scope, service) : scope.RequireOwned(stored);
        StackObjects.Check("service", service.Spec.Annotations, () => Check(scope.View, owner, stored, service));
        return owner;
    }

    // The request chooses among the deployer's stacks once. Afterwards only the stored owner counts.
    /// <summary>The one of a deployer's stacks that will own a new object; null for none.</summary>
    public static string? OwnerOfNew(IReadOnlyList<string> stacks, Annotations annotations) =>
        StackPatterns.StacksOfName(stacks, annotations.Name)
            .MaxBy(stack => (StackLabels.IsManagedBy(stack, annotations), stack.Length));

    private static string AssignOwner(DeployerScope scope, IStoreObject item)
    {
        var annotations = Ownership.AnnotationsOf(item) ?? throw scope.NotOwned(item.KindAndName());
        var owner = OwnerOfNew(scope.Stacks, annotations)
            ?? throw UseCaseException.Denied($"the name of {item.KindAndName()} must begin with {string.Join(" or ", scope.Stacks.Select(s => StackNames.Scoped(s, "")))}");
        Ownership.Assign(item, owner);
        return owner;
    }

    private static void Check(StoreView view, string owner, IStoreObject? stored, IStoreObject item)
    {
        if (Ownership.AnnotationsOf(item)?.Labels.Any(l => l.Key is StackNames.StackLabel or StackNames.RetainedLabel && l.Value != owner) == true)
        {
            throw UseCaseException.Denied($"its stack label must be {owner}");
        }

        switch (item)
        {
            case Service service:
                Check(new DeployerSpecs(view, owner), stored as Service, service);
                break;
            case Network network:
                DeployerSpecs.Check(network.Spec);
                break;
            case Secret secret:
                DeployerFields.Require(secret.Spec);
                break;
            case Config config:
                DeployerFields.Require(config.Spec);
                break;
            default:
                throw UseCaseException.Denied("a deployer cannot change it");
        }
    }

    // While an update waits for a dependency or is a canary, added replicas run the previous spec.
    private static void Check(DeployerSpecs specs, Service? stored, Service service)
    {
        specs.Check(service.Spec);
        if (service.ActiveSpec() is var active && !ReferenceEquals(active, service.Spec) && service.Spec.Replicated?.Replicas > stored?.Spec.Replicated?.Replicas)
        {
            specs.Check(active);
            specs.Check(new SwarmTask { Spec = active.Task });
        }
    }

    // "down --volumes" does that for the directories that only the stack's services have used.
    private static bool OnlyForgetsSource(IStoreObject? stored, IStoreObject? item) =>
        stored is VolumeCopy before && new VolumeCopy(before) { ExpectedSource = null }.Equals(item);

    // Updating a service also resets the services that wait for it, whoever owns them.
    private static bool OnlyResetsWait(IStoreObject? stored, IStoreObject? item)
    {
        if (stored is not Service { DependencyWait: not null } before || item is not Service { DependencyWait: not null } after)
        {
            return false;
        }

        var rest = after.Clone();
        (rest.DependencyWait, rest.Meta) = (before.DependencyWait, before.Meta);
        return rest.Equals(before);
    }
}
