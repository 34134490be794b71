using SwarmOrleans.Contracts;
using SwarmOrleans.Orchestration.Assessing;
using SwarmOrleans.Orchestration.Lifecycle;
using SwarmOrleans.Orchestration.Nodes;
using SwarmOrleans.Orchestration.Releases;
using SwarmOrleans.Orchestration.Routes;
using SwarmOrleans.Orchestration.Slots;
using SwarmOrleans.Orchestration.Takeover;
using SwarmOrleans.Orchestration.Volumes;

namespace SwarmOrleans.Orchestration.Reconciling;

/// <summary>
/// Decides what one service's tasks should be. Level-triggered: it looks at the whole state, not at what happened, and a decision applied and decided
/// again is empty. A restarted manager therefore needs no repair of its own (INI-1 to INI-4).
/// </summary>
public static class ServiceReconciler
{
    /// <summary>The next step towards what the service's spec says.</summary>
    public static ServiceDecision Reconcile(ServiceInput input)
    {
        var work = new Workspace(input);
        StandbyStep.Run(work);
        if (input.Service is null or { PendingDelete: true })
        {
            return RemovalStep.Run(work, input.Service);
        }

        // A recovery has its own order of services, and decides itself which tasks are lost (BAK-7).
        if (input.Service.RecoveryHold.Length == 0)
        {
            RevisionStep.Run(work);
            RollbackStep.Run(work);
            ImageVolumeStep.Learn(work);
            DependencyStep.Run(work, input.FindDependency);
            LostTaskStep.Run(work);
            PendingStartStep.Run(work, input.FindDependency);
            SkippedRunStep.Run(work);
        }

        DataWriterStep.Run(work);
        SuspensionStep.Run(work, input.IsBeingBackedUp);
        CommandStep.Stop(work);
        if (work.Service.IsStopped() && work.Service is { Spec.Schedule: not null, ScheduleStatus: not null })
        {
            ScheduleStep.Run(work);
        }

        if (Holds.Of(work.Service).Find(hold => hold.ForbidsCreate || hold.ForbidsStart) is { } held)
        {
            TestGate.Run(work);
            EvictionStep.Run(work, input.UsesLockedVolume, held);
            PlacementWaits.Record(work, wait: null);
            UpdateWatch.SuspendDeadlines(work);
            EarlierRouteStep.Run(work);
            HistoryStep.RemoveRetired(work);
            return work.Finish();
        }

        ExcusedExits.Record(work);
        DatabaseWaits.Run(work);
        CommandStep.Start(work);
        ImageVolumeStep.Replace(work);
        switch (input.Service.Spec.ModeCase)
        {
            case ServiceSpec.ModeOneofCase.ReplicatedJob or ServiceSpec.ModeOneofCase.GlobalJob when work.Service.Spec.Schedule is not null:
                ScheduleStep.Run(work);
                break;
            case ServiceSpec.ModeOneofCase.Replicated:
                Replicated(work);
                break;
            case ServiceSpec.ModeOneofCase.Global:
                GlobalStep.Run(work);
                break;
            case ServiceSpec.ModeOneofCase.ReplicatedJob:
                ReplicatedJobStep.Run(work);
                break;
            case ServiceSpec.ModeOneofCase.GlobalJob:
                GlobalJobStep.Run(work);
                break;
        }

        // Proxies must not see a rollback before the task that it returns to.
        if (work.Service.SpecVersion?.Index != input.Service.SpecVersion?.Index)
        {
            StandbyStep.Reinstate(work);
        }

        EvictionStep.Run(work, input.UsesLockedVolume, hold: null);
        StaleSocketStep.Run(work);
        if (ConversionStep.Run(work) && !JobRetries.AwaitDependency(work))
        {
            StartStep.Run(work);
        }

        TestGate.Run(work);
        RoutedPortsStep.Run(work);
        EarlierRouteStep.Run(work);
        ReadinessStep.Run(work);
        HistoryStep.Run(work);
        return work.Finish();
    }

    private static void Replicated(Workspace work)
    {
        RestartStep.Run(work);
        CrashLoopStep.Run(work);
        UnstartedTaskStep.Run(work);
        OverlapStep.Run(work);
        var slots = ScaleStep.Run(work, SlotView.Of(work));
        var version = work.SpecVersion;
        UpdateStep.Run(work, slots);

        // A move can end a turn of the update, which lets the next slot move.
        for (var left = slots.Count; DrainStep.Run(work, slots) && work.SpecVersion == version && left > 0; left--)
        {
            // What was moved runs the present spec elsewhere: the update has that much less to do. A spec that was just put back begins its own turn.
            UpdateStep.Run(work, SlotView.Of(work));
        }

        ScaleStep.ScaleUp(work, slots);
        CanaryStep.Run(work);
        if (work.Service.Canary is null)
        {
            RebalanceStep.Run(work);
        }

        if (work.Service.Spec.Replicated.Replicas > 1)
        {
            OverlapStep.MarkReplaced(work);
        }
    }
}
