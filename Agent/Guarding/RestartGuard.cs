using SwarmOrleans.Agent.Restarting;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.Agent.Guarding;

/// <summary>
/// Guards every start of one container that restarts in place (LIF-2). Once this agent has seen it run, the node's own
/// checks are enough, unless they find a change that only a manager can judge.
/// </summary>
/// <param name="guard">The node's guard.</param>
/// <param name="engine">Its engine.</param>
/// <param name="task">The task, its templates expanded.</param>
internal sealed class RestartGuard(StartGuard guard, IGuardedEngine engine, SwarmTask task)
{
    // As they were while the container ran; null until this agent has seen that.
    private List<ObservedCopy>? _copies;

    /// <summary>The container runs, or has just been started.</summary>
    public async Task RememberAsync(CancellationToken cancellationToken) =>
        _copies = await ObserveAsync(cancellationToken);

    public async Task<GuardDecision> CheckAsync(ContainerObservation container, CancellationToken cancellationToken)
    {
        if (container.State == RunState.Created && !StartGuard.Guards(task))
        {
            return new GuardDecision("", []);
        }

        try
        {
            var isUnchanged = _copies is not null && _copies.Zip(await ObserveAsync(cancellationToken)).All(Continues);
            return await guard.CheckRestartAsync(task, container.Id, isUnchanged, cancellationToken);
        }
        catch (TaskException e)
        {
            var check = StartGuard.Guards(task)
                ? "to check its volumes"
                : "for a manager to confirm that it should run";
            return new GuardDecision($"waiting {check}: {e.Message}; see \"swarmctl doctor\"", []);
        }
    }

    // Other tasks that share a volume raise its generation.
    private static bool Continues((ObservedCopy Known, ObservedCopy Now) copy)
    {
        if (copy.Known.Presence != copy.Now.Presence)
        {
            return false;
        }

        return copy.Known.Identity is not { } known
            || (copy.Now.Identity?.Id == known.Id && copy.Now.Identity.Generation >= known.Generation);
    }

    private async Task<List<ObservedCopy>> ObserveAsync(CancellationToken cancellationToken)
    {
        var copies = new List<ObservedCopy>();
        foreach (var volume in StartGuard.LocalVolumesOf(task))
        {
            copies.Add(await engine.ObserveAsync(volume, cancellationToken));
        }

        return copies;
    }
}
