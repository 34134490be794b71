using Google.Protobuf.WellKnownTypes;
using SwarmOrleans.Contracts;
using SwarmOrleans.Orchestration;
using SwarmOrleans.Store;

namespace SwarmOrleans.Control.OffsiteBackups;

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
            };
            var bind = BindUnits.SourceFor(view, unit, unit.NodeId);
            command.Items.Add(new BackupItem { Volume = unit.Volume, Snapshot = snapshot, Bind = bind });
        }

        if (command.Mode == BackupMode.Command)
        {
            var slot = BackupUnits.OwnerOf(job[0].Claims[0]);
            var task = ReadyTaskOf(view, job[0].Claims[0])
                ?? throw UseCaseException.Precondition($"{slot} is not ready, so it cannot run its backup command");
            command.TaskId = task.Id;
            command.Command = LabelOf(view, task, BackupNames.CommandLabel);
            if (command.Command.Length == 0)
            {
                throw UseCaseException.Precondition($"{slot} still runs a spec that has no backup command");
            }
        }

        return command;
    }

    /// <summary>The restore command of the spec that a task runs; empty if that has none.</summary>
    public static string RestoreCommandOf(StoreView view, SwarmTask task)
    {
        ArgumentNullException.ThrowIfNull(view);
        ArgumentNullException.ThrowIfNull(task);
        return LabelOf(view, task, BackupNames.RestoreCommandLabel);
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

    // A command was authorized together with the access of its own spec, and a task of another spec may have more.
    // New labels alone replace no task, so those that it was created with may be out of date.
    private static string LabelOf(StoreView view, SwarmTask task, string label)
    {
        var service = view.Find<Service>(task.ServiceId);
        ServiceSpec?[] specs = [service?.ActiveSpec(), service?.PreviousSpec];
        var own = Array.Find(specs, spec => spec is not null && HasSameAccess(spec.Task, task.Spec));
        return (own?.Annotations ?? task.ServiceAnnotations)?.Labels.GetValueOrDefault(label) ?? "";
    }

    private static bool HasSameAccess(TaskSpec wanted, TaskSpec running) =>
        NormalSpec.Equal(new TaskSpec(wanted) { Placement = running.Placement }, running);

    // A backup of the wrong data would become the latest one.
    private static void RequireRightCopy(StoreView view, BackupUnit unit)
    {
        OperationPlans.RequireUnlocked(view, unit.NodeId, unit.Volume);
        if (VolumeRestores.Unfinished(view, unit.Claims) is not null)
        {
            throw UseCaseException.Precondition($"the restore of {unit.Title} has not been completed");
        }

        if (new CopyJudge(view).FaultOf(unit.Claims[0]) is { } fault)
        {
            throw UseCaseException.Precondition(fault.Problem);
        }
    }
}
