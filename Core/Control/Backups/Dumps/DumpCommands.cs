using SwarmOrleans.Contracts;
using SwarmOrleans.Orchestration.Objects;
using SwarmOrleans.Store;

namespace SwarmOrleans.Control.Backups;

/// <summary>What a task runs to print or to load a dump: a preset's commands, or its service's own. Pure.</summary>
public static class DumpCommands
{
    /// <summary>How the dump of a successful command was made; null if its task is gone.</summary>
    public static DumpOrigin? OriginOf(StoreView view, BackupCommand command, BackupReply reply)
    {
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
    internal static BackupCommand? DumpOf(StoreView view, SwarmTask task)
    {
        var spec = SpecOf(view, task);
        var command = CommandOf(spec, task, "dump", BackupNames.CommandLabel);
        command?.DescribeCommand = BackupLabels.PresetOf(spec)?.CommandFor("describe", spec) ?? "";
        return command;
    }

    /// <summary>A CHECK of the task's image; null if its spec has no preset.</summary>
    internal static BackupCommand? CheckOf(StoreView view, SwarmTask task, DumpContents? dump)
    {
        var spec = SpecOf(view, task);
        if (BackupLabels.PresetOf(spec) is not { } preset)
        {
            return null;
        }

        return new BackupCommand
        {
            Verb = BackupCommand.Types.Verb.Check,
            TaskId = task.Id,
            Command = preset.CommandFor("check", spec, dump),
            DumpedMounts = { DumpedMountsOf(spec) },
        };
    }

    /// <summary>The part of its volume that a mount has, without spare slashes; empty for all of it.</summary>
    internal static string SubpathOf(Mount mount) => LocalMounts.Normalize($"/{mount.VolumeOptions?.Subpath}")[1..];

    /// <summary>A LOAD without its target and item; null if the task's spec has no restore command.</summary>
    internal static BackupCommand? LoadOf(StoreView view, SwarmTask task, BackupSnapshot? dump)
    {
        var spec = SpecOf(view, task);
        if (CommandOf(spec, task, "load", BackupNames.RestoreCommandLabel) is not { } command)
        {
            return null;
        }

        command.Verb = BackupCommand.Types.Verb.Load;
        command.ReadyCommand = BackupLabels.PresetOf(spec)?.CommandFor("ready", spec, dump?.Contents) ?? "";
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
            DumpedMounts = { DumpedMountsOf(spec) },
        };
        return command.Command.Length == 0 ? null : command;
    }

    private static Dictionary<string, string> DumpedMountsOf(ServiceSpec spec)
    {
        var mounts = BackupLabels.MountsOf(spec).ToList();
        var dumped = mounts.FindAll(mount => BackupLabels.ModeOf(spec, mount) == BackupMode.Command);
        return mounts.Where(mount => dumped.Exists(other => other.Source == mount.Source))
            .DistinctBy(mount => LocalMounts.Normalize(mount.Target))
            .ToDictionary(mount => LocalMounts.Normalize(mount.Target), SubpathOf);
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
