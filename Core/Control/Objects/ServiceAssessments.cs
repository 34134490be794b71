using SwarmOrleans.Contracts;
using SwarmOrleans.Orchestration.Assessing;
using SwarmOrleans.Orchestration.Slots;
using SwarmOrleans.Store;

namespace SwarmOrleans.Control.Objects;

/// <summary>Gives <see cref="ServiceAssessor"/> its input from a view. Pure.</summary>
public static class ServiceAssessments
{
    /// <summary>The result shares frozen objects with the view.</summary>
    public static ServiceAssessment Assess(this StoreView view, Service service, DateTimeOffset now) =>
        ServiceAssessor.Assess(InputOf(view, service, now));

    /// <summary>Those of the services with these ids that exist.</summary>
    public static IEnumerable<ServiceAssessment> Assess(
        this StoreView view, IEnumerable<string> serviceIds, DateTimeOffset now) =>
        serviceIds.Distinct().Select(view.Find<Service>).OfType<Service>().Select(service => view.Assess(service, now));

    /// <summary>What an assessment reads.</summary>
    public static ServiceInput InputOf(StoreView view, Service service, DateTimeOffset now) => new()
    {
        ServiceId = service.Id,
        Service = service,
        Progress = WithoutHistory(view.Find<ServiceProgress>(service.Id)),
        Cluster = view.Cluster,
        Tasks = view.Tasks.OfService(service.Id),
        FindNode = view.Find<Node>,
        AllNodes = view.All<Node>,
        FindNetwork = view.Find<Network>,
        TasksOnNode = view.Tasks.OfNode,
        FindService = view.Find<Service>,
        VolumeRows = volume => [.. view.LocalVolumes.ClaimsOf(volume), .. view.LocalVolumes.CopiesOf(volume)],
        AllVolumes = view.All<Volume>,
        UsesLockedVolume = VolumeLocks.LockTest(view),
        IsBeingBackedUp = task => VolumeLocks.IsBeingBackedUp(view, task),
        Now = now,
        Ids = RandomIdSource.Secure,
    };

    // The progress is cloned, and its revisions would cost more than all the rest.
    private static ServiceProgress? WithoutHistory(ServiceProgress? stored) => stored is null
        ? null
        : new ServiceProgress
        {
            Meta = stored.Meta,
            Restarts = { stored.Restarts },
            Rebalance = stored.Rebalance,
            DatabaseWaits = { stored.DatabaseWaits },
        };
}
