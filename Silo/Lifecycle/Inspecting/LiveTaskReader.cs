using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Access;
using SwarmOrleans.Control.Calls;
using SwarmOrleans.Control.Lifecycle;
using SwarmOrleans.Silo.Grains;
using SwarmOrleans.Store;

namespace SwarmOrleans.Silo.Lifecycle;

/// <summary>Reads a task's live view from its grain, as far as a user may see it; else the store's view.</summary>
/// <param name="store">The replica.</param>
/// <param name="grainOf">By task ID; null while this manager's silo is down.</param>
/// <param name="time">Clock.</param>
internal sealed class LiveTaskReader(ISwarmStore store, Func<string, ILiveTaskGrain?> grainOf, TimeProvider time)
{
    private static readonly TimeSpan GrainTimeout = TaskInspector.Timeout + TimeSpan.FromSeconds(1);

    /// <exception cref="UseCaseException">There is no such task, or its required processes are denied.</exception>
    public async Task<LiveTask> ReadAsync(
        string taskId, Caller user, bool requiresProcesses, CancellationToken cancellationToken)
    {
        if (taskId.Length == 0)
        {
            throw UseCaseException.Invalid("task_id is required");
        }

        // A task that is known to have started needs no quorum.
        var view = store.Current;
        if (view.Find<SwarmTask>(taskId) is not { } known || !LiveViews.HasStarted(known))
        {
            view = await store.ViewAsync(cancellationToken);
        }

        var task = view.Find<SwarmTask>(taskId) ?? throw UseCaseException.NotFound("task", taskId);
        var denial = SessionAccess.Denial(view, user, task);
        if (denial is not null && requiresProcesses)
        {
            throw new UseCaseException(UseCaseError.PermissionDenied, denial);
        }

        var live = await ObserveAsync(view, task, cancellationToken);
        if (denial is not null)
        {
            LiveViews.HideProcesses(live, denial);
        }

        return live;
    }

    private async Task<LiveTask> ObserveAsync(StoreView view, SwarmTask task, CancellationToken cancellationToken)
    {
        if (!LiveViews.HasStarted(task))
        {
            return LiveViews.OfStore(view, task, error: "");
        }

        if (LiveViews.ObstacleOf(view, task) is { } obstacle)
        {
            return LiveViews.OfStore(view, task, obstacle);
        }

        try
        {
            var call = grainOf(task.Id)?.GetLiveAsync().WaitAsync(GrainTimeout, time, cancellationToken);
            if (call is not null && await call is { } encoded)
            {
                return LiveTask.Parser.ParseFrom(encoded);
            }
        }
        catch (Exception) when (!cancellationToken.IsCancellationRequested)
        {
            // A silo that starts, stops or dies fails calls in many ways.
        }

        return LiveViews.OfStore(view, task, "a manager is starting or unreachable; try again");
    }
}
