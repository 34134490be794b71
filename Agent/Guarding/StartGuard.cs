using SwarmOrleans.Contracts;

namespace SwarmOrleans.Agent.Guarding;

/// <summary>
/// Holds a task back until its volumes are the right ones and have no unintended writer (VOL-9, VOL-11).
/// </summary>
internal sealed class StartGuard(
    IGuardedEngine engine,
    GuardSession session,
    Func<string, LocalTaskState> localState,
    Action sweep,
    TimeProvider time)
{
    private static readonly TimeSpan FirstPause = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan MaxPause = TimeSpan.FromSeconds(2);

    // Longer than the managers take to mark a silent node DOWN.
    private static readonly TimeSpan LivenessDelay = TimeSpan.FromMinutes(1);

    private readonly DateTimeOffset _startedAt = time.GetUtcNow();
    private readonly long _startedTimestamp = time.GetTimestamp();

    /// <summary>Before the container is created, because the engine would create a missing volume with it.</summary>
    /// <param name="task">The task, its templates expanded.</param>
    /// <param name="report">Receives every decision, the last one too.</param>
    /// <param name="cancellationToken">Gives up.</param>
    public async Task BeforePrepareAsync(
        SwarmTask task, Action<GuardDecision> report, CancellationToken cancellationToken)
    {
        if (LocalVolumesOf(task).Count > 0)
        {
            await WaitAsync(() => AdmitAsync(task, starts: false, cancellationToken), report, cancellationToken);
        }
    }

    /// <summary>Before the container is started.</summary>
    public async Task BeforeStartAsync(
        SwarmTask task, Action<GuardDecision> report, CancellationToken cancellationToken)
    {
        if (Guards(task))
        {
            await WaitAsync(() => CheckStartAsync(task, cancellationToken), report, cancellationToken);
        }
    }

    /// <summary>Whether the task has a mount that is checked before its first start.</summary>
    public static bool Guards(SwarmTask task) => task.Spec?.Container?.Mounts.Any(IsGuarded) == true;

    /// <summary>The guard for all starts of a task that restarts in place.</summary>
    public RestartGuard ForRestarts(SwarmTask task) => new(this, engine, task);

    /// <summary>One check of a container that is created or has exited.</summary>
    /// <param name="task">The task, its templates expanded.</param>
    /// <param name="containerId">Its container.</param>
    /// <param name="isUnchanged">This agent has seen it run, on the copies of its volumes that are here now.</param>
    /// <param name="cancellationToken">Gives up.</param>
    /// <exception cref="TaskException">The engine does not answer, or a manager that is needed.</exception>
    public async Task<GuardDecision> CheckRestartAsync(
        SwarmTask task, string containerId, bool isUnchanged, CancellationToken cancellationToken)
    {
        List<OtherWriter> others = [];
        if (Guards(task) && await engine.FindContainerAsync(containerId, cancellationToken) is { } own)
        {
            others = WriterRules.OthersOf(own, await engine.ListContainersAsync(cancellationToken), localState);
        }

        var hasStranger = others.Exists(other => other is { Container.Task: not null, Local: LocalTaskState.Unknown });
        return isUnchanged && !hasStranger
            ? WriterRules.Decide(task, others)
            : await AskManagerAsync(task, others, cancellationToken);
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

    private async Task WaitAsync(
        Func<Task<GuardDecision>> check, Action<GuardDecision> report, CancellationToken cancellationToken)
    {
        var pause = FirstPause;
        while (true)
        {
            GuardDecision decision;
            try
            {
                decision = await check();
            }
            catch (TaskException e)
            {
                decision = new GuardDecision($"waiting to check its volumes: {e.Message}; see \"swarmctl doctor\"", []);
            }

            report(decision);
            if (decision.WaitReason.Length == 0)
            {
                return;
            }

            await time.DelayAsync(pause, cancellationToken);
            pause = pause * 1.25 < MaxPause ? pause * 1.25 : MaxPause;
        }
    }

    private async Task<GuardDecision> CheckStartAsync(SwarmTask task, CancellationToken cancellationToken)
    {
        var containers = await engine.ListContainersAsync(cancellationToken);
        var own = containers.FirstOrDefault(c => c.Task?.TaskId == task.Id && !c.IsMislabelled);
        if (own is null or { IsRunning: true })
        {
            // It was started before the agent restarted, and is not started again.
            return new GuardDecision("", []);
        }

        return await AskManagerAsync(task, WriterRules.OthersOf(own, containers, localState), cancellationToken);
    }

    private async Task<GuardDecision> AskManagerAsync(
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

        var writers = WriterRules.Decide(task, judged);
        if (writers.WaitReason.Length > 0)
        {
            return writers;
        }

        // A one-off task makes no claim, so it leaves the identities alone.
        var copies = await AdmitAsync(task, starts: task.Spec?.OneOff is null, cancellationToken);
        return copies.WaitReason.Length > 0 ? copies : new GuardDecision("", [.. writers.Warnings, .. copies.Warnings]);
    }

    private static bool IsLeftover(OtherWriter other) =>
        other.Verdict?.Kind == ContainerVerdict.Types.Kind.Unwanted
            && other.Local is LocalTaskState.Unknown or LocalTaskState.Ended;

    private async Task<GuardDecision> AdmitAsync(SwarmTask task, bool starts, CancellationToken cancellationToken)
    {
        var volumes = LocalVolumesOf(task);
        GuardDecision? decision = null;
        await WithGatesAsync(0);
        return decision!;

        async Task WithGatesAsync(int taken)
        {
            if (taken < volumes.Count)
            {
                await engine.IdentityGate.RunAsync(volumes[taken], () => WithGatesAsync(taken + 1), cancellationToken);
            }
            else
            {
                decision = await ExchangeIdentitiesAsync(task.Id, volumes, starts, cancellationToken);
            }
        }
    }

    // The node stores a generation before the managers do, so that a crash cannot make its copy look older.
    private async Task<GuardDecision> ExchangeIdentitiesAsync(
        string taskId, List<string> volumes, bool starts, CancellationToken cancellationToken)
    {
        var response = await AskAsync(taskId, volumes, wantsUpdates: starts, cancellationToken);
        var warnings = response.Warnings.ToList();
        if (response.Updates.Count == 0)
        {
            return new GuardDecision(response.WaitReason, warnings);
        }

        foreach (var update in response.Updates.Where(update => volumes.Contains(update.Volume)))
        {
            try
            {
                await engine.StoreIdentityAsync(update, cancellationToken);
            }
            catch (TaskException e) when (!e.IsTemporary)
            {
                // The task may be the one that frees a full disk.
                warnings.Add(e.Message);
            }
        }

        response = await AskAsync(taskId, volumes, wantsUpdates: false, cancellationToken);
        return new GuardDecision(response.WaitReason, warnings);
    }

    private async Task<AdmitTaskResponse> AskAsync(
        string taskId, List<string> volumes, bool wantsUpdates, CancellationToken cancellationToken)
    {
        var request = new AdmitTaskRequest { TaskId = taskId, WantsUpdates = wantsUpdates };
        foreach (var volume in volumes)
        {
            request.Copies.Add(await engine.ObserveAsync(volume, cancellationToken));
        }

        return await session.AdmitAsync(request, cancellationToken);
    }
}
