using SwarmOrleans.Contracts;
using SwarmOrleans.Store;

namespace SwarmOrleans.Control.OffsiteBackups;

/// <summary>Plans the load of a dump into a scratch copy of its task. Pure.</summary>
public static class ScratchLoads
{
    private const long MinMemoryBytes = 16 << 20;

    /// <summary>The command, without its target and item.</summary>
    /// <exception cref="UseCaseException">It cannot run.</exception>
    public static BackupCommand For(StoreView view, BackupUnit unit, VerifyBackupRequest request)
    {
        ArgumentNullException.ThrowIfNull(view);
        ArgumentNullException.ThrowIfNull(unit);
        ArgumentNullException.ThrowIfNull(request);
        var node = view.NodeName(unit.NodeId);
        if (request.MemoryBytes is not (0 or >= MinMemoryBytes))
        {
            throw UseCaseException.Invalid("memory: must be at least 16 MiB");
        }

        if (request.NodeId.Length > 0 && request.NodeId != unit.NodeId)
        {
            throw UseCaseException.Invalid($"node: a dump is loaded beside its task, on {node}");
        }

        BackupCommands.RequireAgent(view, unit.NodeId);
        if (!NodeCapabilities.BackupChecks.IsSupportedBy(view.Find<Node>(unit.NodeId)))
        {
            throw UseCaseException.Precondition($"node {node} does not support scratch tasks; upgrade its swarmd");
        }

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
        return command;
    }
}
