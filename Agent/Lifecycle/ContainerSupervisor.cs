using SwarmOrleans.Agent.Abstractions;
using SwarmOrleans.Agent.Volumes;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.Agent.Lifecycle;

/// <summary>
/// Starts and watches the container or process of one task (AGT-3). It is level-triggered, and what it must remember
/// is in the task's status, so a restarted agent continues.
/// </summary>
internal sealed class ContainerSupervisor
{
    private readonly AsyncSignal _changed = new();
    private readonly List<IPreStartCheck> _preStartChecks = [];
    private readonly List<IReadinessCheck> _readinessChecks = [];
    private readonly ISupervisionPolicy _policy;
    private readonly PortMonitor? _ports;
    private readonly FirstReadiness? _first;
    private readonly DataChangeCheck _data;
    private readonly TaskGuard? _guard;
    private readonly TimeProvider _time;
    private TimeSpan _checkPause;

    public ContainerSupervisor(SupervisedTask task, TimeProvider time)
    {
        _time = time;
        _guard = task.Guard;
        _data = new DataChangeCheck(task, time);
        if (task.Guard is not null)
        {
            _preStartChecks.Add(task.Guard);
        }

        _preStartChecks.Add(new MountCheck(task.Controller));
        _readinessChecks.Add(new HealthReadiness());
        if (task.Controller.PortScanner is { } scanner)
        {
            _ports = new PortMonitor(
                scanner, () => task.Assigned().RoutedPorts, () => task.Status.Current, OnPortsChanged, time);
            _readinessChecks.Add(_ports);

            // A scanner has one caller.
            var second = task.Controller.PortScanner!;
            _first = new FirstReadiness(
                second, () => task.Assigned().Readiness, () => task.Status.Current, OnPortsChanged, time);
            _readinessChecks.Add(_first);
        }

        task.Status.TakeNotesFrom(task.Controller, _ports, _first);
        var restartsInPlace = task.Expanded.JobIteration is null && task.Expanded.Spec.RestartsInPlace();
        _policy = restartsInPlace && task.Controller.Restartable is { } container
            ? new InPlacePolicy(task, container, _ports, _changed, time)
            : new ReplacementPolicy(task, _ports, _changed, time);

        void OnPortsChanged()
        {
            task.Status.ReportNotes();
            _changed.Set();
        }
    }

    public bool RestartsInPlace => _policy is InPlacePolicy;

    /// <summary>A tool has stopped the container, and may start it again.</summary>
    public bool IsHeldByClient => _policy is InPlacePolicy { IsHeldByClient: true };

    /// <summary>The assignment has changed.</summary>
    public void Wake(bool hasNewPorts)
    {
        if (hasNewPorts)
        {
            _ports?.Wake();
            _first?.Wake();
        }

        _changed.Set();
    }

    /// <summary>Returns when the task is ready if <paramref name="untilReady"/>, or else complete.</summary>
    /// <exception cref="TaskCompletedException">It is complete, and never was ready.</exception>
    /// <exception cref="ContainerEndedException">It has exited, and its restart policy leaves it down.</exception>
    /// <exception cref="TaskException">It has failed, or a step has.</exception>
    public async Task RunAsync(bool untilReady, CancellationToken cancellationToken)
    {
        using var ended = new CancellationTokenSource();
        var supervising = SuperviseAsync(untilReady, cancellationToken);
        var scanning = _ports?.RunAsync(ended.Token) ?? Task.CompletedTask;
        var checking = _first?.RunAsync(ended.Token) ?? Task.CompletedTask;
        try
        {
            if (await supervising)
            {
                return;
            }
        }
        catch (Exception e) when (e is not (OperationCanceledException or TaskCompletedException))
        {
            await _policy.AfterErrorAsync(e, cancellationToken);
            if (e is TaskException { IsTemporary: false })
            {
                await _data.CompareAsync(cancellationToken);
            }

            throw;
        }
        finally
        {
            ended.Cancel();
            await scanning;
            await checking;
        }

        throw new OperationCanceledException(cancellationToken);
    }

    // False if cancelled while it waits. That is how most tasks end, and each frame would throw an exception anew.
    private async Task<bool> SuperviseAsync(bool untilReady, CancellationToken cancellationToken)
    {
        using var waking = cancellationToken.Register(_changed.Set);
        try
        {
            while (true)
            {
                var pause = await StepAsync(await _policy.ObserveAsync(cancellationToken), cancellationToken);
                if (_policy.IsComplete)
                {
                    await _data.CompareAsync(cancellationToken);
                }

                if (untilReady && _policy.IsComplete)
                {
                    // It must not be RUNNING for a moment: a start-first update would stop its predecessor.
                    throw new TaskCompletedException();
                }

                if (untilReady ? _policy.IsReady : _policy.IsComplete)
                {
                    return true;
                }

                if (pause == Timeout.InfiniteTimeSpan)
                {
                    await _changed.WaitAsync(CancellationToken.None);
                }
                else if (pause != TimeSpan.Zero)
                {
                    await _changed.WaitAsync(pause, _time, CancellationToken.None);
                }

                if (cancellationToken.IsCancellationRequested)
                {
                    return false;
                }
            }
        }
        finally
        {
            await _policy.EndStepAsync();
        }
    }

    // Returns how long to wait for a change.
    private async Task<TimeSpan> StepAsync(ContainerObservation observed, CancellationToken cancellationToken)
    {
        if (observed.IsUp)
        {
            return await _policy.WhileUpAsync(
                observed, () => _readinessChecks.TrueForAll(check => check.IsReady(observed)), cancellationToken);
        }

        await _data.WhileDownAsync(observed, cancellationToken);
        if (await _policy.WhileDownAsync(observed, cancellationToken) is { } pause)
        {
            return pause;
        }

        if (!await MayStartAsync(observed, cancellationToken))
        {
            _checkPause = TaskGuard.PauseAfter(_checkPause);
            return _checkPause;
        }

        _checkPause = TimeSpan.Zero;
        await _data.BeforeStartAsync(cancellationToken);
        await _policy.StartAsync(cancellationToken);
        _guard?.NoteStart();
        return TimeSpan.Zero;
    }

    private async Task<bool> MayStartAsync(ContainerObservation observed, CancellationToken cancellationToken)
    {
        var decision = GuardDecision.Admitted;
        foreach (var check in _preStartChecks)
        {
            var result = await check.CheckAsync(observed, cancellationToken);
            decision = result with { Warnings = [.. decision.Warnings, .. result.Warnings] };
            _policy.NoteDecision(observed, decision);
            if (decision.Waits)
            {
                return false;
            }
        }

        return true;
    }
}
