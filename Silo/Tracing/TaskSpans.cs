using System.Diagnostics;
using SwarmOrleans.Contracts;
using SwarmOrleans.Store;
using Action = SwarmOrleans.Contracts.AssignmentChange.Types.AssignmentAction;

namespace SwarmOrleans.Silo.Tracing;

/// <summary>The spans of one step that many tasks take together: one for each trace, however many tasks belong to it. They end when this is disposed.</summary>
internal sealed class TaskSpans : IDisposable
{
    private readonly Dictionary<ActivityTraceId, Part> _parts = [];
    private readonly ISwarmStore _store;
    private readonly string _name;
    private readonly DateTimeOffset _begin;

    private TaskSpans(ISwarmStore store, string name, DateTimeOffset begin) => (_store, _name, _begin) = (store, name, begin);

    /// <summary>The scheduler has decided on tasks; null when nobody collects spans.</summary>
    public static TaskSpans? Schedule(ISwarmStore store, DateTimeOffset begin) =>
        ManagerSpans.AreCollected ? new TaskSpans(store, SpanNames.Schedule, begin) : null;

    /// <summary>Tasks are sent to their node, which goes on with the traces of some of them; null when nobody collects spans.</summary>
    public static TaskSpans? Assign(ISwarmStore store, string nodeId, AssignmentsMessage message, DateTimeOffset begin)
    {
        if (!ManagerSpans.AreCollected)
        {
            return null;
        }

        var spans = new TaskSpans(store, SpanNames.Assign, begin);
        foreach (var change in message.Changes)
        {
            if (change is { Action: Action.Update, Assignment.Task: { Status.State: TaskState.Assigned } task }
                && spans.Add(task) is { Length: > 0 } trace
                && ManagerSpans.MayFollow(trace))
            {
                change.TraceParent = trace;
            }
        }

        foreach (var part in spans._parts.Values)
        {
            part.Span?.SetTag("NodeId", nodeId).SetTag("Node", store.Current.Find<Node>(nodeId)?.Description?.Hostname);
        }

        return spans;
    }

    /// <summary>The task takes this step.</summary>
    /// <returns>The trace for what follows; empty when it is not traced, or no further.</returns>
    public string Add(SwarmTask task)
    {
        var trace = _store.TraceOf(task.Meta.Version.Index);
        if (trace.Length == 0)
        {
            return "";
        }

        var id = TraceParents.Parse(trace).TraceId;
        if (!_parts.TryGetValue(id, out var part))
        {
            // They run beside each other: none is the parent of what happens meanwhile.
            var current = Activity.Current;
            var span = ManagerSpans.Begin(_name, trace, _begin);
            Activity.Current = current;
            _parts.Add(id, part = new Part(span, TraceParents.Of(span)));
        }

        part.Tasks++;
        return part.Trace;
    }

    public void Dispose()
    {
        foreach (var part in _parts.Values)
        {
            part.Span?.SetTag("Tasks", part.Tasks).Dispose();
        }
    }

    private sealed class Part(Activity? span, string trace)
    {
        public Activity? Span => span;

        public string Trace => trace;

        public int Tasks { get; set; }
    }
}
