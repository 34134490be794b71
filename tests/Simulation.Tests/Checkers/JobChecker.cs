using SwarmOrleans.Contracts;

namespace SwarmOrleans.Tests.Simulation.Checkers;

/// <summary>No more of a job's slots are at work at once than it allows (JOB-4).</summary>
internal sealed class JobChecker : IChecker
{
    public void Look(ClusterState state, SwarmTask? old, SwarmTask? now)
    {
        if (old is not null || now is null || !state.Services.TryGetValue(now.ServiceId, out var service)
            || service.Spec.ReplicatedJob is not { MaxConcurrent: > 0 } job)
        {
            return;
        }

        var atWork = state.OfService(service.Id)
            .Where(t => Equals(t.JobIteration, now.JobIteration) && t.DesiredState <= TaskState.Complete
                && !t.Lost && t.Status.State < TaskState.Complete)
            .Select(t => t.Slot).Distinct().Count();
        if ((ulong)atWork > job.MaxConcurrent)
        {
            throw new ViolationException(
                nameof(JobChecker), $"{atWork} slots of {service.Spec.Annotations.Name} are at work at once, {job.MaxConcurrent} may be");
        }
    }
}
