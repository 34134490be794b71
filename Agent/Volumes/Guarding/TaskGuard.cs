using SwarmOrleans.Agent.Abstractions;
using SwarmOrleans.Contracts;
using SwarmOrleans.Utilities.Retries;

namespace SwarmOrleans.Agent.Volumes;

/// <summary>
/// Guards the creation and every start of one task's container (VOL-9, LIF-2). Once this agent has seen it run, the
/// node's own checks are enough, unless they find a change that only a manager can judge.
/// </summary>
/// <param name="guard">The node's guard.</param>
/// <param name="engine">Its engine.</param>
/// <param name="task">The task, its templates expanded.</param>
/// <param name="time">Clock.</param>
internal sealed class TaskGuard(StartGuard guard, IGuardedEngine engine, SwarmTask task, TimeProvider time)
    : IPreStartCheck
{
    private static readonly Backoff Polls =
        new(TimeSpan.FromMilliseconds(100), TimeSpan.FromSeconds(1)) { Factor = 1.25 };

    // As they were while the container ran; null until this agent has seen that.
    private List<ObservedCopy>? _copies;
    private Dictionary<string, ObservedSource> _sources = [];

    // As they were when this agent last let the container start.
    private Dictionary<string, ObservedSource> _admitted = [];

    /// <summary>The time between two checks of a task that waits. The first comes after zero.</summary>
    public static TimeSpan PauseAfter(TimeSpan previous) => Polls.After(previous);

    /// <summary>Before the container is created, because the engine would create a missing volume with it.</summary>
    /// <param name="report">Receives every decision, the last one too.</param>
    /// <param name="cancellationToken">Gives up.</param>
    public async Task BeforePrepareAsync(Action<GuardDecision> report, CancellationToken cancellationToken)
    {
        if (SourceObservations.NamesOf(task).Any())
        {
            await WaitAsync(
                () => DecideAsync(() => guard.CheckCopiesAsync(task, cancellationToken)), report, cancellationToken);
        }
    }

    /// <summary>Lets the managers see whether the directories of a running task are still at their paths.</summary>
    /// <exception cref="TaskException">The engine or the manager does not answer.</exception>
    public async Task ReportDirectoriesAsync(CancellationToken cancellationToken)
    {
        if (DataMounts.Of(task.Spec).Any(mount => LocalMounts.IsBind(mount.Source)))
        {
            await guard.CheckCopiesAsync(task, cancellationToken);
        }
    }

    /// <summary>Before a one-off task is READY: its session starts the container as soon as it is.</summary>
    public async Task BeforeSessionAsync(Action<GuardDecision> report, CancellationToken cancellationToken)
    {
        if (task.Spec?.OneOff is not null)
        {
            var created = new ContainerObservation("", RunState.Created);
            await WaitAsync(() => CheckAsync(created, cancellationToken), report, cancellationToken);
        }
    }

    /// <summary>The engine may have created a source for the start, and the container may write from now on.</summary>
    public void NoteStart()
    {
        if (DataMounts.Of(task.Spec).Any())
        {
            engine.ReportRequested?.Set();
        }
    }

    /// <inheritdoc cref="IGuardedEngine.HashDataAsync"/>
    public Task<ulong?> HashDataAsync(DateTimeOffset? before, CancellationToken cancellationToken) =>
        engine.HashDataAsync(task, before, cancellationToken);

    /// <summary>The container runs, or has just been started.</summary>
    public async Task RememberAsync(CancellationToken cancellationToken)
    {
        _copies = await ObserveAsync(cancellationToken);
        await MarkSourcesAsync(cancellationToken);
        var sources = await engine.ObserveReadableAsync(SourceObservations.NamesOf(task), cancellationToken);

        // A container keeps a disk that is unmounted under it, so an empty source may not be the one that it runs on.
        _sources = sources.Where(source => !source.Value.IsEmpty || HasMountPointIn(_admitted, source)).ToDictionary();
    }

    public async Task<GuardDecision> CheckAsync(ContainerObservation container, CancellationToken cancellationToken)
    {
        if (container.State == RunState.Created && !StartGuard.Guards(task))
        {
            return GuardDecision.Admitted;
        }

        return await DecideAsync(async () =>
        {
            var mayHaveRebooted = container.State == RunState.Exited && _copies is null;
            if (mayHaveRebooted && await LostBindSources.CheckAsync(engine, task, cancellationToken) is { } lost)
            {
                // The managers may know which disk it was on.
                var judged = await guard.CheckCopiesAsync(task, cancellationToken);
                return judged.Waits ? judged : lost;
            }

            var sources = await engine.ObserveSourcesAsync(task, cancellationToken);
            var isUnchanged = _copies is not null
                && _copies.Zip(await ObserveAsync(cancellationToken)).All(Continues)
                && sources.All(source => HasMountPointIn(_sources, source) && IsSameDirectory(source));
            var decision = await guard.CheckStartAsync(task, container.Id, isUnchanged, cancellationToken);
            _admitted = decision.Waits ? [] : sources;
            return decision;
        });
    }

    private async Task MarkSourcesAsync(CancellationToken cancellationToken)
    {
        var mounts = DataMounts.Of(task.Spec)
            .Where(mount => LocalMounts.IsBind(mount.Source) || LocalMounts.BoundDirectoryOf(mount) is not null);
        await engine.MarkSourcesAsync(mounts.Select(mount => mount.Source), cancellationToken);
    }

    private async Task<GuardDecision> DecideAsync(Func<Task<GuardDecision>> check)
    {
        var isGuarded = StartGuard.Guards(task);
        GuardDecision decision;
        try
        {
            decision = await check();
        }
        catch (TaskException e)
        {
            var purpose = isGuarded ? "to check its volumes" : "for a manager to confirm that it should run";
            decision = new GuardDecision($"waiting {purpose}: {e.Message}; see \"swarmctl doctor\"", []);
        }

        return decision with { IsAboutVolumes = isGuarded };
    }

    private async Task WaitAsync(
        Func<Task<GuardDecision>> check, Action<GuardDecision> report, CancellationToken cancellationToken)
    {
        var pause = TimeSpan.Zero;
        while (true)
        {
            var decision = await check();
            report(decision);
            if (!decision.Waits)
            {
                return;
            }

            pause = PauseAfter(pause);
            await time.DelayAsync(pause, cancellationToken);
        }
    }

    // Other tasks that share a volume raise its generation.
    private static bool Continues((ObservedCopy Known, ObservedCopy Now) copy)
    {
        if (copy.Known.Presence != copy.Now.Presence || copy.Now.Presence == ObservedCopy.Types.Presence.Missing)
        {
            return false;
        }

        return copy.Known.Identity is not { } known
            || (copy.Now.Identity?.Id == known.Id && copy.Now.Identity.Generation >= known.Generation);
    }

    // A directory that has been replaced has no lineage, or another one.
    private bool IsSameDirectory(KeyValuePair<string, ObservedSource> source)
    {
        var known = _sources.GetValueOrDefault(source.Key);
        var isData = DataMounts.Of(task.Spec).Any(mount => mount.Source == source.Key);
        return !isData || (source.Value.IsMissing == known?.IsMissing && source.Value.Lineage == known.Lineage);
    }

    private static bool HasMountPointIn(
        Dictionary<string, ObservedSource> known, KeyValuePair<string, ObservedSource> source) =>
        source.Value.MountPoint == known.GetValueOrDefault(source.Key)?.MountPoint;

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
