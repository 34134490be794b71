using SwarmOrleans.Contracts;
using SwarmOrleans.Silo.Loops;
using SwarmOrleans.Store;

namespace SwarmOrleans.Silo.Exec;

/// <summary>Removes one-off tasks whose client's manager has restarted, left or become unreachable.</summary>
public sealed class OneOffReaperLoop(ISwarmStore store, Func<string, bool> isReachable, TimeProvider time) : ILeaderLoop
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(10);

    /// <inheritdoc />
    public async Task RunAsync(long term, CancellationToken cancellationToken)
    {
        // It takes two checks in a row, so that a short network fault does not kill a migration.
        for (var suspects = new HashSet<string>(); ; await time.DelayAsync(Interval, cancellationToken))
        {
            var view = store.Current;
            var abandoned = view.Tasks.WithoutService().Where(t => t is { Spec.OneOff: { } run, DesiredState: < TaskState.Remove } && IsAbandoned(view, run)).ToList();
            foreach (var task in abandoned.FindAll(t => suspects.Contains(t.Id)))
            {
                await store.CommitAsync(new StoreTransaction().UnderTerm(term).Update(new SwarmTask(task) { DesiredState = TaskState.Remove }), cancellationToken);
            }

            suspects = [.. abandoned.Select(t => t.Id)];
        }
    }

    private bool IsAbandoned(StoreView view, OneOffRun run) =>
        view.Find<Manager>(run.ManagerId) is not { } manager || manager.BootId != run.ManagerBootId || (manager.Id != store.ManagerId && !isReachable(manager.Addr));
}
