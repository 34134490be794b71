using SwarmOrleans.Contracts;
using SwarmOrleans.Control;
using SwarmOrleans.Orchestration;
using SwarmOrleans.Store;

namespace SwarmOrleans.Silo.History;

/// <summary>Formats decisions about a service's tasks, with their reasons. Equal decisions get equal text.</summary>
internal static class DecisionFormatter
{
    // A batch with more placements of one service is told as one.
    private const int MaxPlacements = 10;

    private const string TooMany = "the service has more tasks than desired";
    private const string Removed = "the service is removed";

    /// <summary>What the service's reconciler decided on that view, each with how often.</summary>
    public static Dictionary<string, int> Of(ServiceDecision decision, StoreView view, string serviceId)
    {
        var service = decision.Service ?? view.Find<Service>(serviceId);
        var told = new Dictionary<string, int>();
        var stopped = decision.Update.Where(t => !t.IsWanted()).Select(t => view.Find<SwarmTask>(t.Id)).OfType<SwarmTask>().Where(t => t.IsWanted()).ToList();
        var replaced = Tell(told, stopped, decision.Create, view, service);
        var continuing = decision.Update
            .Where(t => t.IsWanted() && view.Find<SwarmTask>(t.Id) is { Lost: true }).ToList();
        var continuingSlots = continuing.Select(t => t.Slot).ToHashSet();
        var removed = decision.Remove.Count(t => t.IsWanted() && !t.HasEnded() && !continuingSlots.Contains(t.Slot));
        Add(told, "a lost task continues: its node has returned", continuing.Count);
        Add(told, $"a task is stopped: {(service is null or { PendingDelete: true } ? Removed : TooMany)}", removed);
        Add(told, "a task is created: the service has fewer tasks than desired", decision.Create.Count - replaced);
        if (decision.Service is { UpdateStatus.Message.Length: > 0 } updated && updated.UpdateStatus.State != view.Find<Service>(serviceId)?.UpdateStatus?.State)
        {
            Add(told, updated.UpdateStatus.Message, 1);
        }

        return told;
    }

    /// <summary>What the scheduler decided together, by service, each with how often.</summary>
    public static IEnumerable<(string ServiceId, Dictionary<string, int> Told)> Of(IReadOnlyList<PlacementDecision> decisions)
    {
        foreach (var service in decisions.Where(d => d.Task.ServiceId.Length > 0).GroupBy(d => d.Task.ServiceId))
        {
            var told = new Dictionary<string, int>();
            var placed = service.Where(d => d.Outcome == PlacementOutcome.Assigned).ToList();
            if (placed.Count > MaxPlacements)
            {
                Add(told, $"{placed.Count} tasks are placed on {placed.Select(d => d.Node!.Id).Distinct().Count()} nodes", 1);
            }
            else
            {
                foreach (var decision in placed)
                {
                    var (own, all) = decision.TasksThere;
                    Add(told, $"a task is placed on {decision.Node!.DisplayName()}, which had {own} of the service's tasks and {all} in all", 1);
                }
            }

            foreach (var change in placed.SelectMany(d => d.VolumeClaims).Where(c => c.IsNewNode && c.New.Warning.Length > 0))
            {
                Add(told, $"warning: {change.New.Warning}", 1);
            }

            foreach (var waiting in service.Where(d => d.Outcome == PlacementOutcome.Waits))
            {
                Add(told, $"a task is pending: {waiting.Explanation}", 1);
            }

            yield return (service.Key, told);
        }
    }

    // Returns how many of them are replaced. Services have thousands of tasks: each costs a look into a table here, and no text of its own.
    private static int Tell(Dictionary<string, int> told, List<SwarmTask> stopped, IReadOnlyList<SwarmTask> created, StoreView view, Service? service)
    {
        if (stopped.Count == 0)
        {
            return 0;
        }

        var (replaced, ended) = (new Dictionary<string, int>(), new Dictionary<string, int>());
        var places = new Dictionary<Place, int>();
        foreach (var task in created)
        {
            places[Place.Of(task)] = places.GetValueOrDefault(Place.Of(task)) + 1;
        }

        foreach (var task in stopped)
        {
            var left = places.GetValueOrDefault(Place.Of(task));
            var isReplaced = left > 0;
            if (isReplaced)
            {
                places[Place.Of(task)] = left - 1;
            }

            Add(isReplaced ? replaced : ended, Reason(task, isReplaced, view, service), 1);
        }

        foreach (var (reason, count) in replaced)
        {
            Add(told, $"a task is replaced: {reason}", count);
        }

        foreach (var (reason, count) in ended)
        {
            Add(told, $"a task is stopped: {reason}", count);
        }

        return replaced.Values.Sum();
    }

    private static void Add(Dictionary<string, int> told, string text, int count)
    {
        if (count > 0)
        {
            told[text] = told.GetValueOrDefault(text) + count;
        }
    }

    private static string Reason(SwarmTask task, bool isReplaced, StoreView view, Service? service)
    {
        var node = view.Find<Node>(task.NodeId);
        var name = node?.DisplayName() ?? "its node";
        return task switch
        {
            _ when task.HasEnded() => task.Status.Err is { Length: > 0 } error ? $"it has {Words(task.Observed())}: {error}" : $"it has {Words(task.Observed())}",
            { NodeId.Length: > 0 } when node is null => "its node was removed",
            { NodeId.Length: > 0 } when TaskFacts.IsDown(node) => $"{name} is down",
            { NodeId.Length: > 0 } when NodeConditions.OfEngine(node) is not null =>
                $"the engine of {name} is unresponsive",
            { NodeId.Length: > 0 } when TaskFacts.IsInvalid(node) => $"{name} is being drained",
            _ when service is null or { PendingDelete: true } => Removed,
            _ when LocalVolumeQueries.LockTest(view)?.Invoke(task) == true => "an operation has locked its volume",
            _ => isReplaced ? "the service has a new spec" : TooMany,
        };
    }

    private static string Words(TaskState state) => state switch
    {
        TaskState.Complete => "ended",
        TaskState.Rejected => "been rejected",
        TaskState.Orphaned => "been orphaned",
        TaskState.Shutdown => "stopped",
        _ => "failed",
    };

    private readonly record struct Place(ulong Slot, string NodeId)
    {
        public static Place Of(SwarmTask task) => new(task.Slot, task.Slot == 0 ? task.NodeId : "");
    }
}
