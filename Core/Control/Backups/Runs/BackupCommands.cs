using Google.Protobuf.WellKnownTypes;
using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Calls;
using SwarmOrleans.Control.Objects;
using SwarmOrleans.Control.Volumes;
using SwarmOrleans.Orchestration.Objects;
using SwarmOrleans.Store;

namespace SwarmOrleans.Control.Backups;

/// <summary>What an agent is asked to do for a backup, and what forbids asking. Pure.</summary>
public static class BackupCommands
{
    /// <summary>The command for a job of volumes, without the target and the passwords.</summary>
    /// <exception cref="UseCaseException">The job cannot run now.</exception>
    public static BackupCommand For(
        StoreView view, IReadOnlyList<BackupUnit> job, BackupSettings settings, DateTimeOffset now)
    {
        OperationPlans.RequireAgent(view, job[0].NodeId);
        var limit = job.Min(unit => unit.Service is null ? null : BackupLabels.PauseLimitOf(unit.Service.Spec));
        var command = new BackupCommand { Mode = job[0].Mode, PauseLimit = limit?.ToDuration() ?? settings.PauseLimit };
        foreach (var unit in job)
        {
            RequireRightCopy(view, unit);
            var snapshot = new BackupSnapshot
            {
                Time = now.ToTimestamp(),
                Owner = unit.Owner,
                Lineage = CopyIdentities.LineageOf(view.LocalVolumes.Copy(unit.NodeId, unit.Volume)?.Identity),
                Mode = unit.Mode,
                NestedVolumes = { MissingFrom(view, unit) },
            };
            var bind = BindUnits.SourceFor(view, unit, unit.NodeId);
            command.Items.Add(new BackupItem { Volume = unit.Volume, Snapshot = snapshot, Bind = bind });
        }

        if (command.Mode == BackupMode.Command)
        {
            command.MergeFrom(DumpOf(view, job[0]));
        }
        else if (command.Mode == BackupMode.Base)
        {
            BaseBackups.Complete(view, job[0], command);
        }

        return command;
    }

    /// <summary>The task of a claim's slot that is ready on the claim's node; null if there is none.</summary>
    internal static SwarmTask? ReadyTaskOf(StoreView view, VolumeClaim claim)
    {
        var serviceId = view.FindByName<Service>(claim.Service)?.Id;
        return view.Tasks.OfNode(claim.NodeId).FirstOrDefault(
            task => task.ServiceId == serviceId && task.Slot == claim.Slot && task.IsWanted() && task.IsServing());
    }

    /// <summary>The task that a dump can be sent to. With a preset, the agent waits for the server.</summary>
    internal static SwarmTask? LoadingTaskOf(StoreView view, VolumeClaim claim)
    {
        var service = view.FindByName<Service>(claim.Service);
        if (BackupLabels.PresetOf(service?.ActiveSpec()) is null)
        {
            return ReadyTaskOf(view, claim);
        }

        return view.Tasks.OfNode(claim.NodeId)
            .Where(task => task.ServiceId == service!.Id && task.Slot == claim.Slot && task.IsWanted())
            .FirstOrDefault(task => task.HasLiveContainer() || task.Status?.State == TaskState.Starting);
    }

    private static BackupCommand DumpOf(StoreView view, BackupUnit unit)
    {
        var slot = BackupUnits.OwnerOf(unit.Claims[0]);
        if (ReadyTaskOf(view, unit.Claims[0]) is not { } task)
        {
            throw UseCaseException.Precondition($"{slot} is not ready, so it cannot run its backup command");
        }

        if (DumpCommands.DumpOf(view, task) is not { } dump)
        {
            throw UseCaseException.Precondition($"{slot} still runs a spec that has no backup command");
        }

        dump.PausesWriters = DumpCoverage.OtherWritersOf(view, unit).Any(user => user.Mode >= BackupMode.Pause);
        return dump;
    }

    // A backup of the wrong data would become the latest one.
    private static void RequireRightCopy(StoreView view, BackupUnit unit)
    {
        if (MoveSwaps.ObstacleOf(view, unit.NodeId, unit.Volume) is { } unreverted)
        {
            throw UseCaseException.Precondition(unreverted);
        }

        OperationPlans.RequireUnlocked(view, unit.NodeId, unit.Volume);
        if (RestoreFacts.Unfinished(view, unit.Claims) is not null)
        {
            throw UseCaseException.Precondition($"the restore of {unit.Title} has not been completed");
        }

        if (!unit.IsPerNode && new CopyJudge(view).FaultOf(unit.Claims[0]) is { } fault)
        {
            throw UseCaseException.Precondition(fault.Problem);
        }
    }

    /// <summary>The image's volumes that a unit's snapshot lacks. A dump has its server's data anyway.</summary>
    internal static Dictionary<string, string> MissingFrom(StoreView view, BackupUnit unit) =>
        unit.Mode == BackupMode.Command ? [] : NestedVolumes.Below(view, unit.NodeId, unit.Claims);
}
