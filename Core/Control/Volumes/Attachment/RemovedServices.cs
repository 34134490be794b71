using SwarmOrleans.Contracts;
using SwarmOrleans.Contracts.Databases;
using SwarmOrleans.Control.Objects;
using SwarmOrleans.Control.Proposals;
using SwarmOrleans.Orchestration.Objects;
using SwarmOrleans.Orchestration.Volumes;
using SwarmOrleans.Store;

namespace SwarmOrleans.Control.Volumes;

/// <summary>What a stack remembers of its removed services with data, until they return (VOL-31). Pure.</summary>
internal static class RemovedServices
{
    private const int MaxPerStack = 200;

    public static RemovedService? Find(StoreView view, string stack, string name) =>
        view.Find<StackOrder>(stack)?.RemovedServices.FirstOrDefault(removed => removed.Spec.Annotations.Name == name);

    /// <summary>Those of all stacks, by name.</summary>
    public static ILookup<string, Service> All(StoreView view) => view.All<StackOrder>()
        .SelectMany(row => row.RemovedServices)
        .ToLookup(removed => removed.Spec.Annotations.Name, AsService);

    /// <summary>The data of a stored service, or else of the removed one of that name; null for neither.</summary>
    public static ServiceData? DataOf(StoreView view, string stack, string name)
    {
        var removed = Find(view, stack, name);
        var service = view.FindByName<Service>(name) ?? (removed is null ? null : AsService(removed));
        return service is null ? null : DataOf(view, service);
    }

    public static ServiceData DataOf(StoreView view, Service service) => new(service)
    {
        Tasks = view.Tasks.OfService(service.Id),
        Claims = view.LocalVolumes.ClaimsBy(service.Spec.Annotations.Name),
        Cluster = view.Cluster,
        FindNode = view.Find<Node>,
        AllNodes = view.All<Node>,
        FindCopy = view.LocalVolumes.Copy,
    };

    /// <summary>The removed service whose anonymous volumes a new one gets back; null for none.</summary>
    public static Service? ReturningAs(StoreView view, string stack, ServiceSpec spec)
    {
        var data = spec.Task.Project is null ? null : DataOf(view, stack, spec.Annotations.Name);
        var hasData = data is not null && data.Mounts.Any(AnonymousVolumes.IsAnonymous);
        return hasData && view.Find<Service>(data!.Service.Id) is null ? data.Service : null;
    }

    /// <summary>Whether a stack's row must stay, because data of a removed service does.</summary>
    public static bool RemembersData(StoreView view, StackOrder row) =>
        row.RemovedServices.Any(removed => HasPlaces(view, removed));

    /// <summary>The stack's row after a change.</summary>
    public static StackOrder Record(Proposal proposal, StackOrder row)
    {
        var view = proposal.View;
        var changed = proposal.Changed.Select(service => service.Name).ToHashSet();
        var kept = row.RemovedServices
            .Where(removed => !changed.Contains(removed.Spec.Annotations.Name) && HasPlaces(view, removed));
        var added = proposal.Removed
            .Where(service => ProblemObjects.StackOf(service) == row.Id && DataOf(view, service).Candidates.Any())
            .Select(service => Describe(view, service));
        var next = row.Clone();
        next.RemovedServices.Clear();
        next.RemovedServices.AddRange(kept.Concat(added).TakeLast(MaxPerStack));
        return next;
    }

    /// <summary>Ends a stack's memory of the named services, or of all.</summary>
    public static StoreTransaction Forget(StoreView view, string stack, IReadOnlyCollection<string> names)
    {
        var transaction = new StoreTransaction();
        var row = view.Find<StackOrder>(stack);
        var forgotten = (row?.RemovedServices ?? [])
            .Where(removed => names.Count == 0 || names.Contains(removed.Spec.Annotations.Name))
            .ToList();
        if (forgotten.Count == 0)
        {
            return transaction;
        }

        var next = row!.Clone();
        next.RemovedServices.Clear();
        next.RemovedServices.AddRange(row.RemovedServices.Except(forgotten));
        ExpectedSources.Forget(transaction, view, [.. forgotten.Select(removed => removed.Spec.Annotations.Name)]);
        return transaction.Update(next);
    }

    private static Service AsService(RemovedService removed) => new() { Id = removed.Id, Spec = removed.Spec };

    private static bool HasPlaces(StoreView view, RemovedService removed)
    {
        var data = DataOf(view, AsService(removed));
        return data.Candidates.Any(mount => !LocalMounts.IsLocal(mount) || data.PlacesOf(mount).Count > 0);
    }

    private static RemovedService Describe(StoreView view, Service service)
    {
        var task = service.Spec.Task;
        var container = new ContainerSpec
        {
            Image = task.Container.Image,
            Command = { task.Container.Command },
            Args = { task.Container.Args },
            Mounts = { task.Container.Mounts },
        };
        if (DatabaseSpecs.DataVariableOf(task.Container) is { } directory)
        {
            container.Env.Add($"{DatabaseKind.PostgresData}={directory}");
        }

        var spec = ModeOf(service);
        spec.Annotations = new Annotations { Name = service.Spec.Annotations.Name };
        spec.Task = new TaskSpec { Container = container, Project = task.Project, Placement = task.Placement };
        var writers = view.Find<ServiceProgress>(service.Id)?.DataWriters ?? [];
        return new RemovedService { Id = service.Id, Spec = spec, DataWriters = { writers } }.Clone();
    }

    private static ServiceSpec ModeOf(Service service) => service.Spec switch
    {
        { Global: { } mode } => new ServiceSpec { Global = mode },
        { GlobalJob: { } mode } => new ServiceSpec { GlobalJob = mode },
        { ReplicatedJob: { } mode } => new ServiceSpec { ReplicatedJob = mode },
        _ => new ServiceSpec { Replicated = service.Spec.Replicated },
    };
}
