using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Calls;
using SwarmOrleans.Control.Objects;
using SwarmOrleans.Control.Volumes;
using SwarmOrleans.Store;
using Step = SwarmOrleans.Contracts.RestoreProgress.Types.Step;
using Verb = SwarmOrleans.Contracts.RestoreCommand.Types.Verb;

namespace SwarmOrleans.Control.Backups;

/// <summary>
/// Stores restores, and deletes what they set aside. Refusals are <see cref="UseCaseException"/>s.
/// </summary>
public sealed class RestoreWrites(ISwarmStore store, IRestoreAgents agents, TimeProvider time)
{
    /// <summary>Stores the rows of a restore for the leader to carry out, and returns them as stored.</summary>
    public async Task<List<VolumeRestore>> BeginAsync(PlannedRestore restore, CancellationToken cancellationToken)
    {
        await store.DecideAsync(store.Current, view => VolumeRestores.Begin(view, restore.Rows), cancellationToken);
        return RestoreFacts.GroupOf(store.Current, restore.Rows[0]);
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
}
