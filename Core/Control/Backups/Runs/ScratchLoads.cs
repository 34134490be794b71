using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Calls;
using SwarmOrleans.Control.Objects;
using SwarmOrleans.Control.Volumes;
using SwarmOrleans.Store;

namespace SwarmOrleans.Control.Backups;

/// <summary>Plans the load of a dump into a scratch copy of its task. Pure.</summary>
public static class ScratchLoads
{
    private const long MinMemoryBytes = 16 << 20;

    /// <summary>The command, without its target and item.</summary>
    /// <exception cref="UseCaseException">It cannot run.</exception>
    public static BackupCommand For(StoreView view, BackupUnit unit, VerifyBackupRequest request)
    {
        var node = view.NodeName(unit.NodeId);
        if (request.MemoryBytes is not (0 or >= MinMemoryBytes))
        {
            throw UseCaseException.Invalid("memory: must be at least 16 MiB");
        }

        if (request.NodeId.Length > 0 && request.NodeId != unit.NodeId)
        {
            throw UseCaseException.Invalid($"node: a dump is loaded beside its task, on {node}");
        }

        OperationPlans.RequireAgent(view, unit.NodeId);
        var owner = BackupUnits.OwnerOf(unit.Claims[0]);
        if (BackupCommands.ReadyTaskOf(view, unit.Claims[0]) is not { } task)
        {
            throw UseCaseException.Precondition($"{owner} is not ready, and the scratch task is a copy of it");
        }

        var dump = view.Find<BackupRecord>(unit.Id)?.LastGood?.Snapshot;
        if (DumpCommands.LoadOf(view, task, dump) is not { } command)
        {
            throw UseCaseException.Precondition($"{owner} does not have the label {BackupNames.RestoreCommandLabel}");
        }

        command.Verb = BackupCommand.Types.Verb.Verify;
        command.MemoryBytes = request.MemoryBytes;
        var names = task.Networks.SelectMany(network => network.Aliases).Append(unit.Claims[0].Service).Distinct();
        command.HostNames.AddRange(names.Where(IsHostName).SelectMany(name => (string[])[name, $"tasks.{name}"]));
        return command;
    }

    /// <summary>The dump without the directories that a restore cannot empty, so that no trial does.</summary>
    public static BackupSnapshot AsRestored(StoreView view, BackupUnit unit, BackupSnapshot dump)
    {
        var tried = dump.Clone();
        foreach (var other in SecondVolume.AllOf(view, unit.Claims[0], dump.Contents).Where(other => !other.CanSwap))
        {
            tried.Contents.Directories.Remove(other.Directory);
        }

        return tried;
    }

    private static bool IsHostName(string name) => Uri.CheckHostName(name) == UriHostNameType.Dns;
}
