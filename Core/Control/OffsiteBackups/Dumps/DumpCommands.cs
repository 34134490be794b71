using SwarmOrleans.Contracts;
using SwarmOrleans.Orchestration;
using SwarmOrleans.Store;

namespace SwarmOrleans.Control.OffsiteBackups;

/// <summary>What a task runs to print or to load a dump: a preset's commands, or its service's own. Pure.</summary>
public static class DumpCommands
{
    /// <summary>How the dump of a successful command was made; null if its task is gone.</summary>
    public static DumpOrigin? OriginOf(StoreView view, BackupCommand command, BackupReply reply)
    {
        ArgumentNullException.ThrowIfNull(view);
        ArgumentNullException.ThrowIfNull(command);
        ArgumentNullException.ThrowIfNull(reply);
        if (view.Find<SwarmTask>(command.TaskId) is not { } task)
        {
            return null;
        }

        var spec = SpecOf(view, task);
        return new DumpOrigin
        {
            Preset = BackupLabels.PresetOf(spec)?.Name ?? "",
            Image = task.Spec.Container?.Image ?? "",
            HasPipefail = reply.HasPipefail,
            PipelineWarning = Pipelines.WarningOf(spec, reply.HasPipefail) ?? "",
        };
    }

    /// <summary>The task's part of a BACKUP; null if its spec has no backup command.</summary>
    internal static BackupCommand? DumpOf(StoreView view, SwarmTask task) =>
        CommandOf(SpecOf(view, task), task, "dump", BackupNames.CommandLabel);

    /// <summary>A LOAD without its target and item; null if the task's spec has no restore command.</summary>
    internal static BackupCommand? LoadOf(StoreView view, SwarmTask task, BackupSnapshot? dump)
    {
        var spec = SpecOf(view, task);
        if (CommandOf(spec, task, "load", BackupNames.RestoreCommandLabel) is not { } command)
        {
            return null;
        }

        command.Verb = BackupCommand.Types.Verb.Load;
        command.ReadyCommand = BackupLabels.PresetOf(spec)?.CommandFor("ready", spec) ?? "";
        command.Listeners = dump?.Listeners ?? "";
        return command;
    }

    internal static bool CanLoad(ServiceSpec? spec) =>
        BackupLabels.PresetOf(spec) is not null
        || BackupLabels.ValueOf(spec, BackupNames.RestoreCommandLabel).Length > 0;

    private static BackupCommand? CommandOf(ServiceSpec spec, SwarmTask task, string action, string label)
    {
        var preset = BackupLabels.PresetOf(spec);
        var command = new BackupCommand
        {
            TaskId = task.Id,
            Command = preset?.CommandFor(action, spec) ?? BackupLabels.ValueOf(spec, label),
            ClosingLine = preset?.ClosingLine ?? "",
            HasPipeline = Pipelines.AreIn(spec),
        };
        return command.Command.Length == 0 ? null : command;
    }

    // A command was authorized together with the access of its own spec, and a task of another spec may have more.
    // New labels alone replace no task, so those that it was created with may be out of date.
    private static ServiceSpec SpecOf(StoreView view, SwarmTask task)
    {
        var service = view.Find<Service>(task.ServiceId);
        ServiceSpec?[] specs = [service?.ActiveSpec(), service?.PreviousSpec];
        return Array.Find(specs, spec => spec is not null && HasSameAccess(spec.Task, task.Spec))
            ?? new ServiceSpec { Annotations = task.ServiceAnnotations ?? new Annotations(), Task = task.Spec };
    }

    private static bool HasSameAccess(TaskSpec wanted, TaskSpec running) =>
        NormalSpec.Equal(new TaskSpec(wanted) { Placement = running.Placement }, running);
}
