using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Objects;
using SwarmOrleans.Control.Volumes;
using SwarmOrleans.Orchestration.Releases;
using SwarmOrleans.Orchestration.Slots;
using SwarmOrleans.Store;

namespace SwarmOrleans.Control.Releases;

/// <summary>Gives <see cref="ReleaseJudge"/> its input from a view. Pure.</summary>
public static class ReleaseDecisions
{
    /// <summary>A running release as it is to be stored; null if it stays as it is.</summary>
    public static Release? Next(StoreView view, Release release, IIdSource ids, DateTimeOffset now)
    {
        var specs = view.Find<ReleaseSpecs>(release.Id)!;
        var next = ReleaseJudge.Decide(release, specs, id => InputOf(view, id, ids, now), now);
        return release.Equals(next) ? null : next;
    }

    /// <summary>A release that has just succeeded, as it is to be stored; null if it stays as it is.</summary>
    public static Release? AfterSuccess(StoreView view, Release release, IIdSource ids, DateTimeOffset now)
    {
        var isLast = view.ReleasesOf(release.Stack)[^1].Id == release.Id;
        var specs = view.Find<ReleaseSpecs>(release.Id)!;
        return LateFailures.Decide(release, specs, isLast, id => InputOf(view, id, ids, now), now);
    }

    /// <summary>Stores a decided release, and orders the rollbacks that the decision has chosen.</summary>
    public static StoreTransaction Store(StoreView view, Release next)
    {
        var transaction = new StoreTransaction().Update(next);
        var isNewOrder = next.IsGoingBack && !view.Find<Release>(next.Id)!.IsGoingBack;
        foreach (var entry in next.Services.Where(entry => isNewOrder && entry.GoesBack))
        {
            var failed = next.Services.First(other => other.Reason.Length > 0 && ReleaseJudge.HasFailed(other));
            var service = view.Find<Service>(entry.ServiceId)!.Clone();
            service.Rollout ??= new RolloutStatus();
            service.Rollout.RollbackOrder = entry.FollowsRollback
                ? $"release {next.Number} goes back as a whole, because {failed.Name} has failed"
                : entry.Reason;
            transaction.Update(service);
        }

        return transaction;
    }

    /// <summary>A service with its dependencies and its running release.</summary>
    public static ServiceInput InputOf(StoreView view, string serviceId, IIdSource ids, DateTimeOffset now) => new()
    {
        ServiceId = serviceId,
        Service = view.Find<Service>(serviceId),
        Progress = view.Find<ServiceProgress>(serviceId),
        Cluster = view.Cluster,
        Tasks = view.Tasks.OfService(serviceId),
        FindNode = view.Find<Node>,
        AllNodes = view.All<Node>,
        FindNetwork = view.Find<Network>,
        TasksOfService = id => view.Tasks.OfService(id),
        FindDependency = name => view.FindByName<Service>(name) is { } other ? InputOf(view, other.Id, ids, now) : null,
        FindRelease = () => view.RunningReleaseOf(serviceId),
        VolumeRows = volume => [.. view.LocalVolumes.ClaimsOf(volume), .. view.LocalVolumes.CopiesOf(volume)],
        UsesLockedVolume = VolumeLocks.LockTest(view),
        Now = now,
        Ids = ids,
    };
}
