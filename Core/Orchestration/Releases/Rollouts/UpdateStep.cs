using SwarmOrleans.Contracts;
using SwarmOrleans.Orchestration.Assessing;
using SwarmOrleans.Orchestration.Images;
using SwarmOrleans.Orchestration.Objects;
using SwarmOrleans.Orchestration.Slots;
using Order = SwarmOrleans.Contracts.UpdateConfig.Types.UpdateOrder;
using Slot = SwarmOrleans.Contracts.UpdateRun.Types.Slot;

namespace SwarmOrleans.Orchestration.Releases;

/// <summary>
/// Rolls a changed spec out over the slots (UPD-1 to UPD-18). The progress of a run is stored, so that failures, delays and monitoring survive the
/// manager (UPD-19).
/// </summary>
internal sealed class UpdateStep
{
    private readonly Workspace _work;
    private readonly UpdateRun _run;
    private readonly UpdateConfig _config;
    private readonly ProgressIndex<SlotKey, Slot> _slots;
    private readonly ReplacementCheck _replacements;
    private readonly ReadyMinimum _minimum;
    private PlacementWait? _wait;
    private bool _isRefused;

    private UpdateStep(Workspace work, UpdateRun run)
    {
        _work = work;
        _run = run;
        _config = ConfigOf(work.Service);
        _slots = new ProgressIndex<SlotKey, Slot>(run.Slots, KeyOf);
        _replacements = new ReplacementCheck(work);
        _minimum = new ReadyMinimum(work);
    }

    private IEnumerable<Slot> Awaited => _slots.All.Where(slot => !slot.Skipped);

    private bool SkipsSlots => _work.Service.Rollout?.SkippedSlots > 0;

    public static void Run(Workspace work, List<SlotView> slots) => PlacementWaits.Record(work, Roll(work, slots));

    private static PlacementWait? Roll(Workspace work, List<SlotView> slots)
    {
        PrefetchStep.DropStale(work);
        var hold = Holds.Of(work.Service).Find(hold => hold.ForbidsUpdate);

        // Only a paused update has begun, and keeps its run.
        var isPaused = hold?.Kind == Hold.Types.Kind.UpdatePaused;
        if (hold is not null && !isPaused)
        {
            work.Progress.Update = null;
            return null;
        }

        Predicate<SwarmTask> isDirty = work.IsDirty;
        var dirty = slots.FindAll(s => Array.Exists(s.Updatable, isDirty));
        var run = work.Progress.Update;
        List<SlotView> withoutNode = [];
        if (run?.SpecVersion != work.SpecVersion || work.Service is { SpecVersion: null, UpdateStatus: null })
        {
            work.Progress.Update = null;
            if (dirty.Count == 0 || isPaused)
            {
                UpdateStates.Complete(work);
                return null;
            }

            withoutNode = SlotsWithoutNode.AtStart(work, slots, run);
            var underWay = run?.Slots.Where(s => Follow(work, s)).ToList() ?? [];
            run = new UpdateRun { SpecVersion = work.SpecVersion, StartedAt = work.Timestamp, Total = (ulong)(dirty.Count + underWay.Count) };
            run.Slots.AddRange(underWay);
            work.Progress.Update = run;
        }

        var step = new UpdateStep(work, run);
        foreach (var slot in withoutNode)
        {
            step.UpdateWithoutNode(slot);
        }

        if (isPaused)
        {
            UpdateWatch.Observe(work, step._slots, step._config, isPaused: true);
            RevisionMarks.FinishLateStart(work);
        }
        else if (!run.Done || step.Reopens(dirty))
        {
            step.Proceed(slots, dirty);
        }

        step._slots.Flush();
        if (run.Done && run.Slots.Count == 0)
        {
            work.Progress.Update = null;
        }

        return step._wait;
    }

    private void Proceed(List<SlotView> slots, List<SlotView> dirty)
    {
        UpdateStates.Begin(_work, _run);
        SlotsWithoutNode.Review(_work, _slots, slots);
        UpdateWatch.Observe(_work, _slots, _config, isPaused: false);
        if (UpdateWatch.FailureToActOn(_run, _slots, _config) is { } failed)
        {
            UpdateFailure.Act(_work, _slots, _config, failed);
            return;
        }

        if (OverlapStep.IsHeldByRequests(_work))
        {
            if (RequestVerdicts.HasFailed(_work.Service))
            {
                UpdateFailure.ActOnRequests(_work, _slots, _config);
            }

            return;
        }

        // Slots that are scaled away hold up no others. One whose node was paused meanwhile still counts: its new task is on its way.
        var present = slots.Select(s => s.Key).ToHashSet();
        _slots.RemoveWhere(s => !present.Contains(KeyOf(s)) && !OverlapStep.HasStaying(_work, KeyOf(s)));
        FreeCapacity();
        while (Advance(dirty) is { } pull)
        {
            if (_isRefused)
            {
                UpdateFailure.KeepServer(_work, _slots, pull.Slot);
                return;
            }

            if ((pull.IsFinal ? pull.Slot : UpdateWatch.FailureToActOn(_run, _slots, _config)) is { } unpulled)
            {
                _wait = null;
                UpdateFailure.Act(_work, _slots, _config, unpulled);
                return;
            }
        }

        FinishIfDone(dirty);
    }

    // Failed slots are not retried, but slots may become outdated later, when their node changes.
    private bool Reopens(List<SlotView> dirty)
    {
        var keys = dirty.Select(s => s.Key).ToHashSet();
        _slots.RemoveWhere(s => !keys.Contains(KeyOf(s)));
        var more = keys.Count(k => !_slots.Contains(k));
        if (more == 0)
        {
            return false;
        }

        _run.Done = false;
        _run.Total += (ulong)more;
        return true;
    }

    // Parallelism counts slots on their way, and those whose delay has not passed (UPD-6). Returns a slot whose image could not be pulled, if any.
    private (Slot Slot, bool IsFinal)? Advance(List<SlotView> dirty)
    {
        var delay = _config.Delay.Or(TimeSpan.Zero);
        var waiting = dirty.FindAll(s => !_slots.Contains(s.Key));
        var busy = 0;
        foreach (var slot in Awaited)
        {
            if (slot.SettledAt is null)
            {
                busy++;
            }
            else if (waiting.Count > 0 && slot.SettledAt.ToDateTimeOffset() + delay > _work.Now)
            {
                busy++;
                _work.Wake(slot.SettledAt.ToDateTimeOffset() + delay);
            }
        }

        var prefetch = new PrefetchStep(_work, _config);
        (Slot, bool)? failure = null;

        // Slots that are down come first: an update that takes the place of another would else have two updates' worth of slots down.
        foreach (var slot in waiting.OrderBy(IsUp))
        {
            if (_config.Parallelism != 0 && (ulong)busy >= _config.Parallelism)
            {
                break;
            }

            if (ObstacleOf(slot.Key, stopsFirst: _config.Order != Order.StartFirst) is { } wait)
            {
                if (Array.Exists(slot.Updatable, AwaitsDrain))
                {
                    UpdateWithoutNode(slot);
                    continue;
                }

                return failure ?? Await(slot, wait);
            }

            busy++;
            var pull = prefetch.Advance(slot);
            if (pull.State == PrefetchState.Done)
            {
                UpdateSlot(slot, pull.NodeId);
            }
            else if (pull.State != PrefetchState.Pulling)
            {
                var failed = new Slot { Slot_ = slot.Key.Slot, NodeId = slot.Key.NodeId, TaskId = pull.TaskId, SettledAt = _work.Timestamp, Failed = true, PullError = pull.Error };
                failure = (_slots.Put(failed), pull.State == PrefetchState.Unrunnable);
                _isRefused = pull.State == PrefetchState.Refused;
                if (_isRefused)
                {
                    break;
                }
            }
        }

        return failure;
    }

    // A skipped slot is down already, and a service with a minimum may not survive the loss of another (UPD-31).
    private PlacementWait? ObstacleOf(SlotKey key, bool stopsFirst)
    {
        var stopsReadyTask = stopsFirst && Array.Exists(_work.InSlot(key), t => t.IsWanted() && t.IsServing());
        if (SkipsSlots && stopsReadyTask && !_minimum.TryStop(key))
        {
            return new PlacementWait { Cause = _minimum.Reason };
        }

        return _replacements.ObstacleOf(key);
    }

    private (Slot Slot, bool IsFinal)? Await(SlotView slot, PlacementWait wait)
    {
        _wait = wait;

        // A slot that is under way may still free room.
        wait.IsTemporary |= Awaited.Any(other => other.SettledAt is null);
        if (!PlacementWaits.IsOverdue(_work, _config))
        {
            return null;
        }

        var failed = new Slot
        {
            Slot_ = slot.Key.Slot,
            NodeId = slot.Key.NodeId,
            TaskId = slot.Updatable[0].Id,
            SettledAt = _work.Timestamp,
            Failed = true,
            PullError = wait.Cause,
        };
        return (_slots.Put(failed), true);
    }

    // The order changed to stop-first while new tasks lacked capacity: stop the old ones, up to the update's parallelism.
    private void FreeCapacity()
    {
        var isFallback = _config.Order == Order.StartFirst;
        if (isFallback && _config.Defaults?.Order != true)
        {
            return;
        }

        var crowded = Awaited.Where(s => s.SettledAt is null && OverlapStep.WaitsForCapacity(_work, KeyOf(s))).ToList();
        var down = Awaited.Count(s => s.SettledAt is null) - crowded.Count;
        crowded.RemoveAll(slot => isFallback && !StopFirstFallback.Applies(_work, slot, KeyOf(slot)));
        foreach (var slot in crowded.TakeWhile(_ => _config.Parallelism == 0 || (ulong)down++ < _config.Parallelism))
        {
            _wait = ObstacleOf(KeyOf(slot), stopsFirst: true);
            if (_wait is not null)
            {
                return;
            }

            if (isFallback)
            {
                (_work.EditService().Rollout ??= new RolloutStatus()).Warning = StopFirstFallback.Warning;
            }

            foreach (var task in _work.InSlot(KeyOf(slot)))
            {
                _work.Stop(task, TaskState.Shutdown, "the update has no room for both tasks of its slot");
            }

            var next = StartStep.Create(_work, KeyOf(slot), TaskReasons.NewSpec);
            KeepRoom(next);
            slot.TaskId = next.Id;
            slot.StartedAt = _work.Timestamp;
        }
    }

    // It stops nothing that runs, so it needs no turn. A node that returns then finds a task of the current spec.
    private void UpdateWithoutNode(SlotView slot)
    {
        foreach (var task in slot.Updatable.Where(task => _work.IsDirty(task) && !AwaitsDrain(task)))
        {
            _work.Stop(task, TaskState.Shutdown, TaskReasons.NewSpec);
        }

        if (!_slots.Contains(slot.Key))
        {
            UpdateSlot(slot, preferredNodeId: null);
        }

        _slots.Find(slot.Key)!.HadNoNode = true;
    }

    // The old version serves from a draining node until the new one has proved itself in the other slots.
    private bool TryStopSkippedTasks()
    {
        var keys = _slots.All.Where(slot => slot.Skipped).Select(KeyOf);
        var outdated = keys.SelectMany(_work.InSlot).Where(task => task.IsWanted() && _work.IsDirty(task));
        foreach (var task in outdated.ToList())
        {
            if (task.IsServing() && !_minimum.TryStop(_work.KeyOf(task)))
            {
                _wait = new PlacementWait { Cause = _minimum.Reason };
                return false;
            }

            _work.Stop(task, TaskState.Shutdown, TaskReasons.NewSpec);
        }

        return true;
    }

    private bool AwaitsDrain(SwarmTask task) => SlotsWithoutNode.AwaitsDrain(_work, task);

    // The room that an old task frees is for its replacement, not for a skipped slot, whose data may be elsewhere.
    private void KeepRoom(SwarmTask next)
    {
        if (next is { NodeId: "", PreferredNodeId: "" } && SkipsSlots)
        {
            _work.Edit(next).PreferredNodeId = SlotsWithoutNode.FormerNodeOf(_work, _work.KeyOf(next)) ?? "";
        }
    }

    private void UpdateSlot(SlotView slot, string? preferredNodeId)
    {
        var isStartFirst = _config.Order == Order.StartFirst || Array.Exists(slot.Updatable, AwaitsDrain);
        var upToDate = OverlapStep.Best(_work, slot.Updatable);
        if (!isStartFirst)
        {
            foreach (var other in slot.Updatable.Where(t => t.Id != upToDate?.Id))
            {
                _work.Stop(other, TaskState.Shutdown, TaskReasons.NewSpec);
            }
        }

        var next = upToDate;
        next ??= isStartFirst
            ? _work.Create(slot.Key, _work.Goal, TaskReasons.NewSpec)
            : StartStep.Create(_work, slot.Key, TaskReasons.NewSpec);
        if (preferredNodeId is { Length: > 0 } && next.NodeId.Length == 0)
        {
            _work.Edit(next).PreferredNodeId = preferredNodeId;
        }
        else if (!isStartFirst && IsUp(slot))
        {
            KeepRoom(next);
        }

        _slots.Put(new Slot
        {
            Slot_ = slot.Key.Slot,
            NodeId = slot.Key.NodeId,
            TaskId = next.Id,
            Created = upToDate is null,
            StartedAt = _work.Timestamp,
        });
        if (_config.ProgressDeadline.Or(TimeSpan.Zero) is var deadline && deadline > TimeSpan.Zero)
        {
            _work.Wake(_work.Now + deadline);
        }

        if (isStartFirst && _config.Defaults?.Order == true)
        {
            _work.Wake(_work.Now + StopFirstFallback.Patience);
        }
    }

    private void FinishIfDone(List<SlotView> dirty)
    {
        if (Awaited.Any(s => s.SettledAt is null) || dirty.Exists(s => !_slots.Contains(s.Key)))
        {
            return;
        }

        var last = Awaited.Select(s => s.SettledAt.ToDateTimeOffset()).DefaultIfEmpty(DateTimeOffset.MinValue).Max();
        var isWatched = _config.FailureAction != UpdateConfig.Types.FailureAction.Continue
            || RequestVerdicts.IsOpen(_work.Service);
        if (isWatched && Awaited.Any() && last + UpdateWatch.Monitor(_config) is var end && end > _work.Now)
        {
            _work.Wake(end);
            return;
        }

        // A slot whose pull failed still runs the old image, so the update is not complete even if it tolerates failures.
        var behind = dirty.Select(s => s.Key).ToHashSet();
        if (_slots.All.FirstOrDefault(s => s.PullError.Length > 0 && behind.Contains(KeyOf(s))) is { } unpulled)
        {
            UpdateFailure.Pause(_work, _slots, unpulled);
            return;
        }

        if (RequestVerdicts.IsOpen(_work.Service))
        {
            if (!_work.Service.RequestVerdict.IsDue)
            {
                _work.EditService().RequestVerdict.IsDue = true;
            }

            return;
        }

        var hasFailed = _slots.All.Count(s => s.Failed) / (float)_run.Total > _config.MaxFailureRatio;
        if (!hasFailed && !TryStopSkippedTasks())
        {
            return;
        }

        if (_config.Order == Order.StartFirst && !hasFailed && !SpreadRepair.TryRequest(_work, last))
        {
            return;
        }

        _slots.RemoveWhere(s => s.Skipped || !behind.Contains(KeyOf(s)));
        _run.Done = true;
        UpdateStates.Complete(_work, hasFailed);
    }

    // The spec has changed again, but not in what this slot is being updated to: it still counts as down, also when its task was lost and made again.
    private static bool Follow(Workspace work, Slot slot)
    {
        var task = work.Find(slot.TaskId);
        if (task is null || !task.IsWanted())
        {
            task = OverlapStep.Best(work, work.InSlot(KeyOf(slot)));
        }

        slot.TaskId = task?.Id ?? slot.TaskId;
        return slot.SettledAt is null && task is not null && !work.IsDirty(task);
    }

    private static bool IsUp(SlotView slot) => Array.Exists(slot.Updatable, t => t.IsWanted() && t.IsServing());

    private static SlotKey KeyOf(Slot slot) => new(slot.Slot_, slot.NodeId);

    /// <summary>The settings of the update or rollback that is in progress, or would be.</summary>
    internal static UpdateConfig ConfigOf(Service service) => RolloutRules.ConfigOf(service);
}
