using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Objects;
using SwarmOrleans.Control.Problems;
using SwarmOrleans.Store;

namespace SwarmOrleans.Control.Takeover;

/// <summary>
/// Docker engines look for each other only on port 7946 of the managers' addresses. With no member engine there, one that restarts finds none of the others.
/// </summary>
public static class GossipFault
{
    private const string Text = "no member engine runs on a manager's machine (gossip, port 7946), so this engine is cut off from its overlay networks when it restarts";
    private const string Step = "run docker swarm join with the worker token on a manager's machine, or start the engine that is a member there";

    /// <summary>The fault and its remedy, as a node's status message.</summary>
    internal const string Message = $"{Text}; {Step}";

    /// <summary>A symptom for each affected engine.</summary>
    public static IEnumerable<Symptom> Of(StoreView view)
    {
        foreach (var node in (Exists(view) ? view.All<Node>() : []).Where(IsExposed))
        {
            var subject = ProblemObjects.Of(node);
            yield return new Symptom(
                ProblemKinds.EngineGossip, Problem.Types.Severity.Warning, subject, Text, Remedy.Manual(Step));
        }
    }

    /// <summary>Whether the swarm has the fault. A single engine has no peers to lose.</summary>
    internal static bool Exists(StoreView view)
    {
        var managers = view.All<Manager>().ToList();
        if (managers.Exists(m => view.Find<Node>(m.Id).EngineNodeId() is { } id && IsUp(view.Find<Node>(id))))
        {
            return false;
        }

        var addresses = managers.Select(m => m.Addr[..Math.Max(0, m.Addr.LastIndexOf(':'))].Trim('[', ']')).ToHashSet();
        var engines = view.All<Node>().Where(IsUp).ToList();
        return engines.Count(IsExposed) > 1 && !engines.Exists(n => addresses.Contains(n.Status.Addr));
    }

    /// <summary>Whether the fault affects the node.</summary>
    internal static bool IsExposed(Node node) => IsUp(node) && !node.IsDrained();

    private static bool IsUp(Node? node) => node.IsEngine() && node!.Status is { State: not NodeStatus.Types.State.Down };
}
