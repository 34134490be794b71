using System.Net;
using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Objects;
using SwarmOrleans.Control.Problems;
using SwarmOrleans.Orchestration.Objects;
using SwarmOrleans.Store;
using Severity = SwarmOrleans.Contracts.Problem.Types.Severity;

namespace SwarmOrleans.Control.Clusters;

/// <summary>The nodes that should be managers, and are no members of the Raft group. Pure.</summary>
public static class PromotionProblems
{
    private static readonly TimeSpan JoinDelay = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan RefusalDelay = TimeSpan.FromSeconds(10);

    /// <summary>Their symptoms, with the causes that the leader's probe has.</summary>
    public static IEnumerable<Symptom> Of(StoreView view, IReadOnlyList<ManagerProbe> probes)
    {
        var leader = probes.FirstOrDefault(probe => probe.JoinFailures.Count > 0);
        foreach (var node in view.All<Node>().Where(node => node.Spec?.DesiredRole == NodeRole.Manager))
        {
            // A manager has a row during each attempt to add it. A node that is DOWN is listed as that.
            if (leader?.JoinFailures.FirstOrDefault(failure => failure.NodeId == node.Id) is { } failure)
            {
                var refused = Refused(view, node, leader.ManagerId, failure);
                yield return refused with { IsFinding = true, Delay = RefusalDelay };
            }
            else if (view.Find<Manager>(node.Id) is null && node.Status?.State == NodeStatus.Types.State.Ready)
            {
                var remedy = Remedy.Manual($"fix the error in the swarmd log on {node.DisplayName()}");
                yield return SymptomOf(view, node, "the leader reports no attempt to join", remedy);
            }
        }
    }

    private static Symptom Refused(StoreView view, Node node, string leaderId, JoinFailure failure)
    {
        var name = node.DisplayName();
        var leader = view.NodeName(leaderId);
        if (!failure.IsUnreachable || !IPEndPoint.TryParse(failure.Addr, out var advertised))
        {
            var remedy = Remedy.Manual($"fix that; the swarmd logs on {name} and {leader} have the details");
            return SymptomOf(view, node, failure.Error, remedy);
        }

        var cause = $"the leader {leader} cannot connect to it at {failure.Addr}";
        if (!IPAddress.TryParse(failure.Source, out var source) || source.Equals(advertised.Address))
        {
            var open = Remedy.Manual($"allow TCP port {advertised.Port} from the other managers to {name}");
            return SymptomOf(view, node, cause, open);
        }

        var reason = WrongAddresses.Explain(view.Find<Node>(leaderId), node, failure.Addr);
        cause += $", and its requests come from {source}{(reason is null ? "" : $"; {reason}")}";
        var advertise = WrongAddresses.Remedies(leader, name, failure.Addr)[0];
        var forward = Remedy.Manual(
            $"if the address is right or behind NAT, forward and allow TCP port {advertised.Port}");
        return SymptomOf(view, node, cause, advertise, forward);
    }

    private static Symptom SymptomOf(StoreView view, Node node, string reason, params Remedy[] remedies)
    {
        var subject = ProblemObjects.OfNode(node.Id, node.DisplayName());
        var cause = $"it has not become a manager, and does not count for quorum: {reason}";
        var demote = Remedy.Run("keep it as a worker", $"node demote {CommandWords.OfNode(view, node.Id)}");
        return new Symptom(ProblemKinds.PromotionIncomplete, Severity.Warning, subject, cause, [.. remedies, demote])
        {
            Delay = JoinDelay,
            CausedBy = [ProblemKinds.QuorumLost, ProblemKinds.ManagerCutOff],
        };
    }
}
