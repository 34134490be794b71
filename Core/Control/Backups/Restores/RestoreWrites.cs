using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Calls;
using SwarmOrleans.Control.Objects;
using SwarmOrleans.Control.Volumes;
using SwarmOrleans.Disks;
using SwarmOrleans.Store;
using Step = SwarmOrleans.Contracts.RestoreProgress.Types.Step;
using Verb = SwarmOrleans.Contracts.RestoreCommand.Types.Verb;

namespace SwarmOrleans.Control.Backups;

/// <summary>
/// Checks and stores restores, and deletes what they set aside. Refusals are <see cref="UseCaseException"/>s.
/// </summary>
public sealed class RestoreWrites(
    ISwarmStore store, IVolumeAgents volumes, IRestoreAgents agents, IIdSource ids, TimeProvider time)
{
    /// <summary>Asks the nodes whether they can take the rows' data, and notes which rows replace some.</summary>
    public async Task InspectAsync(List<VolumeRestore> rows, CancellationToken cancellationToken)
    {
        foreach (var row in rows.Where(row => row.Swaps() && row.Bind is not null))
        {
            row.Progress.ReplacesData = !row.ChangesNode();
        }

        foreach (var onNode in rows.Where(row => row.Swaps() && row.Bind is null).GroupBy(row => row.TargetNodeId))
        {
            var name = onNode.First().TargetNodeName;
            var node = await volumes.InspectAsync(onNode.Key, onNode.Select(r => r.Volume), false, cancellationToken);
            if (OperationPreflight.ProblemOn(name, node, isLive: false) is { } problem)
            {
                throw UseCaseException.Precondition(problem);
            }

            foreach (var row in onNode)
            {
                row.Progress.ReplacesData = node.Volumes.Any(volume => volume.Name == row.Volume && volume.HasData);
            }

            // A dump is on the disk while it is loaded.
            var needed = onNode.Sum(row => (row.Snapshot?.SizeBytes ?? 0) * (row.Progress.LoadsDump ? 2 : 1))
                - onNode.Where(row => row.Progress.LoadsDump).Sum(row => row.Snapshot?.Contents?.FilesBytes ?? 0);
            if (needed > 0 && needed + DiskLimits.MoveReserve > node.FreeBytes)
            {
                await MakeRoomAsync(onNode.Key, name, needed, cancellationToken);
            }
        }
    }

    /// <summary>Stores the rows of a restore for the leader to carry out, and returns them as stored.</summary>
    public async Task<List<VolumeRestore>> BeginAsync(List<VolumeRestore> rows, CancellationToken cancellationToken)
    {
        await store.DecideAsync(store.Current, view => VolumeRestores.Begin(view, rows), cancellationToken);
        return RestoreFacts.GroupOf(store.Current, rows[0]);
    }

    /// <summary>Stores that an archive is beside its volume, or why it is not.</summary>
    public async Task EndImportAsync(string id, string? error, CancellationToken cancellationToken)
    {
        await store.DecideAsync(store.Current, End, cancellationToken);

        StoreTransaction End(StoreView view)
        {
            if (view.Find<VolumeRestore>(id) is not { Progress.Step: Step.Downloading } row)
            {
                return new StoreTransaction().RequireExists<VolumeRestore>(id);
            }

            return error is null
                ? new StoreTransaction().Update(
                    RestoreCommands.Answered(row, new() { Content = RestoreContent.Former }))
                : RestoreSteps.Failed(view, row, error, time.GetUtcNow())!;
        }
    }

    /// <summary>Begins to swap back what the last restore with that name has replaced.</summary>
    public async Task<List<VolumeRestore>> UndoAsync(NamedRestoreRequest request, CancellationToken cancellationToken)
    {
        var view = await store.ViewAsync(cancellationToken);
        var rows = RestoreUndos.Of(view, request, ids, time.GetUtcNow());
        await InspectAsync(rows, cancellationToken);
        return await BeginAsync(rows, cancellationToken);
    }

    /// <summary>Deletes what the restore with that name has set aside, and returns its rows as they were.</summary>
    public async Task<List<VolumeRestore>> DiscardAsync(string name, CancellationToken cancellationToken)
    {
        var view = await store.ViewAsync(cancellationToken);
        var rows = RestoreFacts.SetAsideIn(view).Where(row => RestoreUndos.IsNamed(row, name)).ToList();
        var restores = rows.Select(row => RestoreFacts.Shorten(row.GroupId())).Distinct().ToList();
        if (restores.Count == 0)
        {
            throw new UseCaseException(
                UseCaseError.NotFound, $"nothing of \"{name}\" is set aside; see \"swarmctl backup ls\"");
        }

        if (restores.Count > 1)
        {
            throw UseCaseException.Invalid(
                $"several restores have set aside content of {name}; choose by ID: {string.Join(", ", restores)}");
        }

        foreach (var row in rows)
        {
            OperationPlans.RequireAgent(view, row.TargetNodeId);
            RestoreFacts.RequireNoRestoreOf(view, row.TargetNodeId, row.Progress.AsideName);
        }

        foreach (var row in rows)
        {
            await agents.RunAsync(row.TargetNodeId, RestoreCommands.Of(view, row, Verb.Discard), cancellationToken);
            await store.DecideAsync(store.Current, now => Forget(now, row.Id), cancellationToken);
        }

        return rows;
    }

    private static StoreTransaction Forget(StoreView view, string id)
    {
        var row = view.Find<VolumeRestore>(id)?.Clone() ?? throw UseCaseException.NotFound("restore", id);
        row.Progress.AsidePath = "";
        var transaction = new StoreTransaction().Update(row);
        var copy = view.LocalVolumes.Copy(row.TargetNodeId, row.Progress.AsideName);
        return copy is null ? transaction : transaction.Remove(copy);
    }

    private async Task MakeRoomAsync(string nodeId, string name, long bytes, CancellationToken cancellationToken)
    {
        var free = await volumes.MakeRoomAsync(nodeId, bytes, cancellationToken);
        if (bytes + DiskLimits.MoveReserve > free)
        {
            throw UseCaseException.Precondition(
                $"not enough space on {name} for the backups beside the present data: "
                + $"{(bytes + DiskLimits.MoveReserve) >> 20} MiB needed, {free >> 20} MiB free");
        }
    }
}
