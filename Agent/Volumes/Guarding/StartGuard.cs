using SwarmOrleans.Agent.Abstractions;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.Agent.Volumes;

/// <summary>
/// Checks that a task's volumes are the right ones and have no unintended writer (VOL-9, VOL-11). One for the node.
/// </summary>
internal sealed class StartGuard(
    IGuardedEngine engine,
    GuardSession session,
    Func<string, LocalTaskState> localState,
    Action sweep,
    TimeProvider time)
{
    // Longer than the managers take to mark a silent node DOWN.
    private static readonly TimeSpan LivenessDelay = TimeSpan.FromMinutes(1);

    private readonly DateTimeOffset _startedAt = time.GetUtcNow();
    private readonly long _startedTimestamp = time.GetTimestamp();
    private readonly CopyAdmission _copies = new(engine, session);

    private readonly DatabaseGuard? _databases =
        engine.Programs is { } programs ? new DatabaseGuard(engine, programs, session, localState) : null;

    /// <summary>Whether the task has a mount that is checked before its first start.</summary>
    public static bool Guards(SwarmTask task) =>
        task.Spec?.Container?.Mounts.Any(IsGuarded) == true || VolumeSources.ReadOnlyBindsOf(task, null).Any();

    /// <summary>The guard for all starts of a task, whose templates are expanded.</summary>
    public TaskGuard For(SwarmTask task) => new(this, engine, task, time);

    /// <summary>One check of the copies of a task's volumes, before it has a container.</summary>
    /// <exception cref="TaskException">The engine or the manager does not answer.</exception>
    public Task<GuardDecision> CheckCopiesAsync(SwarmTask task, CancellationToken cancellationToken) =>
        _copies.AdmitAsync(task, starts: false, cancellationToken);

    /// <summary>One check of a container that is created or has exited.</summary>
    /// <param name="task">The task, its templates expanded.</param>
    /// <param name="containerId">Its container; empty for one that runs only once, which its labels identify.</param>
    /// <param name="isUnchanged">This agent has seen it run, on the copies of its volumes that are here now.</param>
    /// <param name="cancellationToken">Gives up.</param>
    /// <exception cref="TaskException">The engine does not answer, or a manager that is needed.</exception>
    public async Task<GuardDecision> CheckStartAsync(
        SwarmTask task, string containerId, bool isUnchanged, CancellationToken cancellationToken)
    {
        List<OtherWriter> others = [];
        EngineContainer? container = null;
        if (containerId.Length == 0)
        {
            var containers = await engine.ListContainersAsync(cancellationToken);
            var created = containers.FirstOrDefault(c => c.Task?.TaskId == task.Id && !c.IsMislabelled);
            if (created is null or { IsRunning: true })
            {
                // It was started before the agent restarted, and is not started again.
                return GuardDecision.Admitted;
            }

            container = created;
            others = WriterRules.OthersOf(created, containers, localState);
        }
        else if (Guards(task) && await engine.FindContainerAsync(containerId, cancellationToken) is { } own)
        {
            container = own;
            others = WriterRules.OthersOf(own, await engine.ListContainersAsync(cancellationToken), localState);
        }

        var hasStranger = others.Exists(other => other is { Container.Task: not null, Local: LocalTaskState.Unknown });
        var isRestart = isUnchanged && !hasStranger;
        var writers = isRestart ? WriterRules.Decide(task, others) : await JudgeAsync(task, others, cancellationToken);
        if (!writers.Waits && _databases is not null && container is not null)
        {
            var database = await _databases.CheckAsync(task, container, others, isRestart, cancellationToken);
            writers = database.Waits ? database : writers;
        }

        if (writers.Waits)
        {
            return writers;
        }

        var copies = isRestart ? await _copies.AdmitRestartAsync(task, cancellationToken) : null;

        // A one-off task makes no claim, so it leaves the identities alone.
        copies ??= await _copies.AdmitAsync(task, starts: task.Spec?.OneOff is null, cancellationToken);
        return copies.WaitReason.Length > 0 ? copies : new GuardDecision("", [.. writers.Warnings, .. copies.Warnings]);
    }

    private static bool IsGuarded(Mount mount)
    {
        var isVolume = mount.Type is Mount.Types.Type.Volume or Mount.Types.Type.Cluster;
        return LocalMounts.IsLocal(mount) || (isVolume && mount is { Readonly: false, Source.Length: > 0 });
    }

    /// <summary>Sorted, because their gates are taken in this order.</summary>
    public static List<string> LocalVolumesOf(SwarmTask task)
    {
        var names = (task.Spec?.Container?.Mounts ?? [])
            .Where(mount => mount.Type == Mount.Types.Type.Volume && LocalMounts.IsLocal(mount))
            .Select(mount => mount.Source);
        return [.. names.Distinct().Order(StringComparer.Ordinal)];
    }

    private async Task<GuardDecision> JudgeAsync(
        SwarmTask task, List<OtherWriter> others, CancellationToken cancellationToken)
    {
        var verdicts = await session.IdentifyAsync(others.Select(other => other.Container), cancellationToken);
        var isYoung = time.GetElapsedTime(_startedTimestamp) < LivenessDelay;
        var judged = others.Select(other => other with
        {
            Verdict = verdicts.GetValueOrDefault(other.Container.Id),
            MayBeAbandoned = isYoung && other.Container.CreatedAt < _startedAt,
        }).ToList();
        if (judged.Exists(IsLeftover))
        {
            sweep();
        }

        return WriterRules.Decide(task, judged);
    }

    private static bool IsLeftover(OtherWriter other) =>
        other.Verdict?.Kind == ContainerVerdict.Types.Kind.Unwanted
            && other.Local is LocalTaskState.Unknown or LocalTaskState.Ended;
}
