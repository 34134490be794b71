using System.Globalization;
using Google.Protobuf.WellKnownTypes;
using SwarmOrleans.Contracts;
using SwarmOrleans.Orchestration.Objects;
using SwarmOrleans.Store;
using SwarmOrleans.Web.Swarm;

namespace SwarmOrleans.Web.Tasks;

/// <summary>One task in a list.</summary>
public sealed record TaskRow(SwarmTask Task, string Name, TaskCondition Condition, string NodeName)
{
    /// <summary>In the words of its agent or of a manager.</summary>
    public string Note => Task.Status?.Err is { Length: > 0 } error ? error : Condition switch
    {
        TaskCondition.Waiting or TaskCondition.Stopped => Task.Status?.Message ?? "",
        _ when IsLost => "its node or engine is down",
        _ when IsUnconfirmed => "its node is shutting down or starting",
        TaskCondition.Stopping => "stopping",
        _ => string.Join("; ", Task.Status?.Warnings ?? []),
    };

    public string State => this switch
    {
        { IsLost: true } => "lost",
        { IsUnconfirmed: true } => "unconfirmed",
        _ => (Task.LivePhase()?.ToString() ?? Task.Observed().ToString()).ToLowerInvariant(),
    };

    public RestartCount Restarts { get; init; } = RestartCount.Of(Task, []);

    public Timestamp? Since => Task.Status?.AppliedAt ?? Task.Status?.Timestamp;

    public string Image => Task.Spec?.Container?.Image ?? "";

    private bool IsUnconfirmed =>
        Condition is TaskCondition.Starting or TaskCondition.Stopping && Task.IsWanted() && Task.IsServing();

    private bool IsLost => Task.IsLost || Condition == TaskCondition.Lost;

    public static TaskRow Of(SwarmTask task, StoreView view) =>
        new(task, NameOf(task, view), TaskConditions.Of(task, view), task.NodeId.Length == 0 ? "" : view.Find<Node>(task.NodeId)?.DisplayName() ?? task.NodeId);

    /// <summary>As <c>web.3</c>, or <c>agent.worker-1</c> for a service with one task a node.</summary>
    public static string NameOf(SwarmTask task, StoreView view)
    {
        var place = task.Spec?.OneOff is not null ? "run" : task.Slot > 0 ? task.Slot.ToString(CultureInfo.InvariantCulture) : view.Find<Node>(task.NodeId)?.DisplayName() ?? task.NodeId;
        var service = task.ServiceAnnotations?.Name is { Length: > 0 } name ? name : "task";
        return place.Length == 0 ? service : $"{service}.{place}";
    }
}

/// <summary>Bounded lists of current and recently finished tasks.</summary>
public sealed class TaskList
{
    private const int MaxPresent = 200;
    private const int MaxPast = 50;

    public required IReadOnlyList<TaskRow> Present { get; init; }

    public required IReadOnlyList<TaskRow> Past { get; init; }

    public required int LeftOff { get; init; }

    public required Tally Tally { get; init; }

    /// <summary>Those that need a look come first.</summary>
    public static TaskList Of(IReadOnlyCollection<SwarmTask> tasks, StoreView view)
    {
        var tally = new Tally();
        var parts = tasks.ToLookup(t =>
        {
            var condition = TaskConditions.Of(t, view);
            tally.Add(condition);
            return condition == TaskCondition.Past;
        });
        var pastOfSlots = parts[true].ToLookup(RestartCount.KeyOf);
        return new TaskList
        {
            Present =
            [
                .. parts[false].OrderByDescending(t => TaskConditions.Of(t, view))
                    .ThenBy(t => t.ServiceAnnotations?.Name, StringComparer.Ordinal)
                    .ThenBy(t => t.Slot).ThenBy(t => t.NodeId, StringComparer.Ordinal).Take(MaxPresent)
                    .Select(t => TaskRow.Of(t, view) with
                    {
                        Restarts = RestartCount.Of(t, pastOfSlots[RestartCount.KeyOf(t)]),
                    }),
            ],
            Past = [.. parts[true].OrderByDescending(t => t.StateTime()).Take(MaxPast).Select(t => TaskRow.Of(t, view))],
            LeftOff = Math.Max(0, tally.Total - MaxPresent),
            Tally = tally,
        };
    }
}
