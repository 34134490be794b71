using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Objects;
using SwarmOrleans.Control.Problems;
using SwarmOrleans.Orchestration.Objects;
using SwarmOrleans.Store;
using Severity = SwarmOrleans.Contracts.Problem.Types.Severity;

namespace SwarmOrleans.Control.Networks;

/// <summary>The services that publish a port on which a node's machine listens itself. Pure.</summary>
public static class PortProblems
{
    /// <summary>One symptom for each such service. It is about the conflict that matters most.</summary>
    public static IEnumerable<Symptom> Of(StoreView view)
    {
        var listeners = new NodeListeners(view);
        var publishing = view.All<Service>().Where(s => s is { PendingDelete: false, Endpoint.Ports.Count: > 0 });
        foreach (var service in publishing)
        {
            var conflicts = listeners.ConflictsOf(service, node => HasTaskOn(view, service, node))
                .Where(conflict => !TaskFacts.IsDown(conflict.Node));
            if (PortConflict.Group(conflicts) is [var first, .. var others])
            {
                yield return SymptomOf(service, first, others.Count);
            }
        }
    }

    private static bool HasTaskOn(StoreView view, Service service, Node node) =>
        view.Tasks.OfNode(node.Id).Any(task => task.ServiceId == service.Id && task.IsWanted());

    private static Symptom SymptomOf(Service service, List<PortConflict> group, int others)
    {
        var conflict = group[0];
        var cause = PortConflict.Describe(group) + (others > 0 ? $"; further conflicts: {others}" : "");
        var name = CommandWords.Quote(service.Spec.Annotations.Name);
        var isInSpec = service.Spec.Endpoint?.Ports.Contains(conflict.Port) == true;
        var number = isInSpec ? $"{conflict.Port.PublishedPort}:" : "";
        var port = $"{number}{conflict.Port.TargetPort}/{(conflict.Listener.IsUdp ? "udp" : "tcp")}";
        return new Symptom(
            ProblemKinds.PortConflict,
            Severity.Warning,
            ProblemObjects.Of(service),
            cause,
            Remedy.Manual($"publish another port, or move {conflict.Holder} to another port or address"),
            Remedy.Run("stop publishing it", $"service update {name} --publish-rm {port}"));
    }
}
