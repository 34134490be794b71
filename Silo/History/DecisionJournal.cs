using Google.Protobuf.WellKnownTypes;
using SwarmOrleans.Contracts;
using SwarmOrleans.Control.History;
using SwarmOrleans.Orchestration.Objects;
using SwarmOrleans.Orchestration.Scheduling;
using SwarmOrleans.Orchestration.Slots;
using SwarmOrleans.Store;
using Kind = SwarmOrleans.Contracts.TimelineEvent.Types.Kind;

namespace SwarmOrleans.Silo.History;

/// <summary>Puts decisions about services into the timeline, in the words of the code that has decided.</summary>
public sealed class DecisionJournal
{
    // A batch with more placements of one service is told as one.
    private const int MaxPlacements = 10;

    private readonly Timeline _timeline;
    private readonly ISwarmStore _store;

    internal DecisionJournal(Timeline timeline, ISwarmStore store)
    {
        _timeline = timeline;
        _store = store;
    }

    /// <summary>A decision was made.</summary>
    public void Note(string serviceId, string text) => _timeline.Record(EventOf(_store.Current, serviceId, text));

    /// <summary>What the reconciler has decided on that view.</summary>
    internal void Note(string serviceId, ServiceDecision decision, StoreView view)
    {
        _timeline.Record([.. decision.Notes.Select(note => EventOf(view, serviceId, note.Key, note.Value))]);
        var before = view.Find<Service>(serviceId)?.UpdateStatus?.State;
        if (decision.Service?.UpdateStatus is { Message.Length: > 0 } update && update.State != before)
        {
            Note(serviceId, update.Message);
        }
    }

    /// <summary>What the scheduler has decided together.</summary>
    internal void Note(IReadOnlyList<PlacementDecision> decisions)
    {
        foreach (var service in decisions.Where(d => d.Task.ServiceId.Length > 0).GroupBy(d => d.Task.ServiceId))
        {
            var placed = service.Where(d => d.Outcome == PlacementOutcome.Assigned).ToList();
            NotePlacements(service.Key, placed);
            var warnings = placed.SelectMany(d => d.VolumeClaims)
                .Where(change => change.IsNewNode && change.New.Warning.Length > 0)
                .Select(change => $"warning: {change.New.Warning}");
            var waits = service.Where(d => d.Outcome == PlacementOutcome.Waits)
                .Select(d => $"a task is pending: {d.Explanation}");
            foreach (var (text, count) in warnings.Concat(waits).CountBy(text => text))
            {
                _timeline.Record(EventOf(_store.Current, service.Key, text, count));
            }
        }
    }

    private void NotePlacements(string serviceId, List<PlacementDecision> placed)
    {
        if (placed.Count > MaxPlacements)
        {
            Note(serviceId, $"{placed.Count} tasks are placed on {placed.DistinctBy(d => d.Node!.Id).Count()} nodes");
            return;
        }

        foreach (var decision in placed)
        {
            var (own, all) = decision.TasksThere;
            var node = decision.Node!.DisplayName();
            var text = $"a task is placed on {node}, which had {own} of the service's tasks and {all} in all";
            _timeline.Record(EventOf(_store.Current, serviceId, text).On(decision.Node));
        }
    }

    private TimelineEvent EventOf(StoreView view, string serviceId, string text, int count = 1)
    {
        var happened = TimelineEvents.New(Kind.Decision, _timeline.Now, text);
        happened.Count = (ulong)count;
        var service = view.Find<Service>(serviceId)?.Spec.Annotations
            ?? view.Tasks.OfService(serviceId).FirstOrDefault()?.ServiceAnnotations;
        return happened.Of(serviceId, service);
    }
}
