using SwarmOrleans.Contracts;
using SwarmOrleans.Store;

namespace SwarmOrleans.Control;

/// <summary>
/// The findings of <c>doctor</c> about claimed volumes, held tasks and containers that no agent stops. Pure.
/// </summary>
public static class GuardFindings
{
    /// <summary>The findings for a view and the nodes' reports.</summary>
    public static IReadOnlyList<Finding> Of(StoreView view, IEnumerable<NodeExamination> reports)
    {
        ArgumentNullException.ThrowIfNull(view);
        ArgumentNullException.ThrowIfNull(reports);
        var findings = new FindingList();
        var judge = new CopyJudge(view);
        var problems = new HashSet<string>();
        foreach (var claim in view.All<VolumeClaim>().Where(view.IsLive).OrderBy(c => c.Id, StringComparer.Ordinal))
        {
            if (judge.FaultOf(claim) is { } fault && problems.Add(fault.Problem))
            {
                findings.Add(claim.NodeId, view.NodeName(claim.NodeId), fault.Problem, fault.Remedy);
            }
        }

        foreach (var task in view.All<SwarmTask>().Where(t => t.Status?.WaitsForVolume == true && t.IsOnNode()))
        {
            if (!problems.Any(problem => task.Status.Err.Contains(problem, StringComparison.Ordinal)))
            {
                var text = $"task {LocalVolumeQueries.NameOf(task)} is {task.Status.Err}";
                findings.Add(
                    task.NodeId, view.NodeName(task.NodeId), text, "the task starts by itself once that is resolved");
            }
        }

        foreach (var report in reports)
        {
            foreach (var container in report.ForeignContainers.Where(c => c.Remedy.Length > 0))
            {
                var text = $"container {container.Name} is left running: {container.Reason}";
                findings.Add(report.NodeId, report.Hostname, text, container.Remedy);
            }
        }

        return findings.All;
    }
}
