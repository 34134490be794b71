using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Problems;
using SwarmOrleans.Orchestration.Objects;
using SwarmOrleans.Store;
using Outcome = SwarmOrleans.Contracts.NodeExamination.Types.Outcome;

namespace SwarmOrleans.Control.Monitoring;

/// <summary>
/// The last two reports of each agent and manager. A symptom counts once both show it, and lasts until a report does
/// not. Not safe for concurrent use.
/// </summary>
public sealed class CheckHistory(string managerId)
{
    private readonly Dictionary<(string NodeId, bool IsOfManager), Pair> _reports = [];
    private HashSet<string> _suspects = [];

    /// <summary>Whether the node should be checked in every round, to confirm a symptom or to see it end.</summary>
    public bool IsSuspect(string nodeId) => _suspects.Contains(nodeId);

    /// <summary>Adds a report, unless it is the latest one already.</summary>
    public void Add(CheckReport report, bool needsConfirmation = true)
    {
        var key = (CheckReports.NodeIdOf(report), report.Manager is not null);
        var known = _reports.GetValueOrDefault(key);
        if (known?.Latest.Id == report.Id)
        {
            return;
        }

        var next = new Pair(known?.Latest, report);
        if (known is not null && report.Node?.Outcome == Outcome.Silent)
        {
            // Silence neither confirms nor refutes the earlier results.
            next = new Pair(WithOutcome(known.Previous ?? report, known.Latest), WithOutcome(known.Latest, report));
        }

        _reports[key] = needsConfirmation ? next : next with { Previous = next.Latest };
    }

    /// <summary>The symptoms of the nodes that are not down.</summary>
    public IReadOnlyList<Symptom> Assess(StoreView view)
    {
        foreach (var key in _reports.Keys)
        {
            var isDemoted = key.IsOfManager && view.Find<Manager>(key.NodeId) is null;
            if (isDemoted || TaskFacts.IsDown(view.Find<Node>(key.NodeId)))
            {
                _reports.Remove(key);
            }
        }

        var symptoms = SymptomsOf(view, pair => pair.Latest).ToList();
        var serious = symptoms.Where(symptom => symptom.Severity != Problem.Types.Severity.Advice);
        var witnesses = _reports.Where(entry => entry.Value.Latest.Node?.Links.Count > 0);
        _suspects = [.. serious.Select(symptom => symptom.Subject.Id), .. witnesses.Select(entry => entry.Key.NodeId)];
        if (symptoms.Count == 0)
        {
            return symptoms;
        }

        var confirmed = SymptomsOf(view, pair => pair.Previous).Select(symptom => symptom.Id).ToHashSet();
        return symptoms.ConvertAll(s => confirmed.Contains(s.Id) ? s : s with { Delay = Symptom.Unlimited });
    }

    private static CheckReport WithOutcome(CheckReport results, CheckReport source) =>
        new() { Id = source.Id, Node = new NodeExamination(results.Node) { Outcome = source.Node.Outcome } };

    private IEnumerable<Symptom> SymptomsOf(StoreView view, Func<Pair, CheckReport?> choose)
    {
        var reports = _reports.Values.Select(choose).ToList();
        var managers = reports.Select(report => report?.Manager).OfType<Examination>();
        var nodes = reports.Select(report => report?.Node).OfType<NodeExamination>();
        return CheckSymptoms.Of(view, managerId, [.. managers.OrderBy(m => m.Hostname)], [.. nodes]);
    }

    private sealed record Pair(CheckReport? Previous, CheckReport Latest);
}
