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
        ArgumentNullException.ThrowIfNull(view);
        ArgumentNullException.ThrowIfNull(job);
        ArgumentNullException.ThrowIfNull(settings);
        RequireAgent(view, job[0].NodeId);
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

    /// <exception cref="UseCaseException">The node cannot serve backups now.</exception>
    public static void RequireAgent(StoreView view, string nodeId)
    {
        ArgumentNullException.ThrowIfNull(view);
        OperationPlans.RequireAgent(view, nodeId);
        if (!NodeCapabilities.OffsiteBackups.IsSupportedBy(view.Find<Node>(nodeId)))
        {
            throw UseCaseException.Precondition(
                $"node {view.NodeName(nodeId)} does not support off-site backups; upgrade its swarmd");
        }
    }

    /// <summary>The task of a claim's slot that is ready on the claim's node; null if there is none.</summary>
    internal static SwarmTask? ReadyTaskOf(StoreView view, VolumeClaim claim)
    {
        var serviceId = view.FindByName<Service>(claim.Service)?.Id;
        return view.Tasks.OfNode(claim.NodeId).FirstOrDefault(
            task => task.ServiceId == serviceId && task.Slot == claim.Slot && task.IsWanted() && task.IsServing());
    }

    /// <summary>The task that a dump can be sent to. An agent that waits for the server needs no ready one.</summary>
    internal static SwarmTask? LoadingTaskOf(StoreView view, VolumeClaim claim)
    {
        var service = view.FindByName<Service>(claim.Service);
        var awaitsServer = BackupLabels.PresetOf(service?.ActiveSpec()) is not null
            && NodeCapabilities.DumpContents.IsSupportedBy(view.Find<Node>(claim.NodeId));
        if (!awaitsServer)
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

        if (dump.ClosingLine.Length > 0 && !NodeCapabilities.BackupPresets.IsSupportedBy(view.Find<Node>(unit.NodeId)))
        {
            throw UseCaseException.Precondition(
                $"node {view.NodeName(unit.NodeId)} does not support backup presets; upgrade its swarmd");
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

        if (new CopyJudge(view).FaultOf(unit.Claims[0]) is { } fault)
        {
            throw UseCaseException.Precondition(fault.Problem);
        }
    }

    /// <summary>The image's volumes that a unit's snapshot lacks. A dump has its server's data anyway.</summary>
    internal static Dictionary<string, string> MissingFrom(StoreView view, BackupUnit unit) =>
        unit.Mode == BackupMode.Command ? [] : NestedVolumes.Below(view, unit.NodeId, unit.Claims);
}
