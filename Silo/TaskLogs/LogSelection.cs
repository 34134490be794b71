using SwarmOrleans.Contracts;
using SwarmOrleans.Store;

namespace SwarmOrleans.Silo.TaskLogs;

/// <summary>Where the logs are that a selector means.</summary>
/// <param name="Nodes">The nodes that have some.</param>
/// <param name="Unplaced">Selected tasks without a node.</param>
internal sealed record LogSelection(IReadOnlySet<string> Nodes, IReadOnlySet<string> Unplaced)
{
    /// <summary>Looks once: of services that are not followed only tasks that may have started count.</summary>
    public static LogSelection Of(StoreView view, LogSelector selector, bool isFollowed)
    {
        var nodes = selector.NodeIds.ToHashSet();
        var unplaced = new HashSet<string>();
        var named = selector.TaskIds.Select(view.Find<SwarmTask>).OfType<SwarmTask>();
        var ofServices = selector.ServiceIds.SelectMany(view.Tasks.OfService)
            .Where(t => isFollowed || t.Status.State >= TaskState.Starting);
        foreach (var task in named.Concat(ofServices))
        {
            if (task.NodeId.Length > 0)
            {
                nodes.Add(task.NodeId);
            }
            else
            {
                unplaced.Add(task.Id);
            }
        }

        return new LogSelection(nodes, unplaced);
    }

    /// <summary>True when the selector names the task or its service.</summary>
    public static bool Selects(LogSelector selector, SwarmTask task) =>
        selector.TaskIds.Contains(task.Id) || (task.ServiceId.Length > 0 && selector.ServiceIds.Contains(task.ServiceId));
}
