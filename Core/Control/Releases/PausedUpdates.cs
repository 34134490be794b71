using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Objects;
using SwarmOrleans.Orchestration.Releases;
using SwarmOrleans.Orchestration.Slots;
using SwarmOrleans.Store;

namespace SwarmOrleans.Control.Releases;

/// <summary>A repeated deployment resumes the updates that a slow start on data has paused (REL-9).</summary>
internal static class PausedUpdates
{
    public static void Resume(StoreTransaction transaction, StoreView view, DeployStackRequest request)
    {
        var written = transaction.Objects.Select(write => write.Item).OfType<Service>().Select(s => s.Id).ToHashSet();
        var stored = request.Services.Select(spec => view.FindByName<Service>(spec.Annotations.Name)).OfType<Service>();
        foreach (var service in stored.Where(service => !written.Contains(service.Id) && CanResume(view, service)))
        {
            transaction.Update(Rollouts.Resume(service)!);
        }
    }

    public static bool CanResume(StoreView view, Service service)
    {
        if (service is not { UpdateStatus.State: UpdateStatus.Types.UpdateState.Paused, Rollout: { } rollout }
            || view.Find<SwarmTask>(rollout.FailedTaskId) is not { } task
            || ExcusedExits.HasCrashed(view.Find<ServiceProgress>(service.Id), task))
        {
            return false;
        }

        return task.IsServing()
            ? SlowStartMarks.HasData(task)
            : SlowStarts.MayBeUpgrading(task) && SlowStartMarks.HasDefaultRollback(service);
    }
}
