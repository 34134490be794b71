using SwarmOrleans.Contracts;
using Severity = SwarmOrleans.Contracts.Problem.Types.Severity;

namespace SwarmOrleans.Control.Monitoring;

/// <summary>Adds the list of problems to the results of <c>doctor</c>'s own checks. Pure.</summary>
public static class ProblemFindings
{
    // The checks report these themselves, and in more detail.
    private static readonly HashSet<string> Checked =
    [
        ProblemKinds.NodeDown,
        ProblemKinds.NodeCertificate,
        ProblemKinds.ManagerUnreachable,
        ProblemKinds.VolumeFault,
        ProblemKinds.IngressDisabled,
        ProblemKinds.ProxyDown,
    ];

    /// <summary>A finding for each problem that is not advice, and that the checks have not found.</summary>
    public static void AddTo(Diagnosis diagnosis, IReadOnlyList<Problem> problems)
    {
        ArgumentNullException.ThrowIfNull(diagnosis);
        ArgumentNullException.ThrowIfNull(problems);
        var hasFindings = diagnosis.Findings.Count > 0;
        var silentEngines = diagnosis.Nodes.Where(n => n.EngineProblem.Length > 0).Select(n => n.NodeId).ToHashSet();
        diagnosis.Problems.AddRange(problems);
        foreach (var problem in problems.Where(problem => problem.Severity != Severity.Advice))
        {
            var isFound = problem.Kind == ProblemKinds.EngineUnresponsive
                ? silentEngines.Contains(problem.Object.Id)
                : hasFindings && Checked.Contains(problem.Kind);
            if (isFound)
            {
                continue;
            }

            var isNode = problem.Object.Type == ProblemObject.Types.Type.Node;
            diagnosis.Findings.Add(new Finding
            {
                NodeId = isNode ? problem.Object.Id : "",
                Hostname = isNode ? problem.Object.Name : problem.Object.Title(),
                Text = problem.Cause,
                Remedy = problem.Remedy,
            });
        }
    }
}
