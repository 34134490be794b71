using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Problems;
using Severity = SwarmOrleans.Contracts.Problem.Types.Severity;

namespace SwarmOrleans.Control.Monitoring;

/// <summary>The list of problems as <c>doctor</c> reports it. Pure.</summary>
public static class Findings
{
    // Up to this many nodes with the same finding are listed separately.
    private const int MaxAlike = 5;

    /// <summary>Fills in at most that many problems, and the findings that they amount to.</summary>
    public static void AddTo(Diagnosis diagnosis, IReadOnlyList<ObservedProblem> observed, int limit)
    {
        var flagged = observed.Where(item => item.IsFinding).Select(item => item.Problem.Id).ToHashSet();
        var shown = observed.Where(item => item.IsListed || item.IsFinding).Select(item => item.Problem);
        diagnosis.Problems.AddRange(ProblemList.First(limit, [.. ProblemList.InOrder(shown)]));
        var found = diagnosis.Problems.Where(p => p.Severity != Severity.Advice || flagged.Contains(p.Id));
        foreach (var alike in found.GroupBy(problem => IsOfNode(problem) ? problem.Cause : problem.Id))
        {
            var size = alike.Count() > MaxAlike ? alike.Count() : 1;
            diagnosis.Findings.AddRange(alike.Chunk(size).Select(FindingOf));
        }
    }

    private static bool IsOfNode(Problem problem) => problem.Object.Type == ProblemObject.Types.Type.Node;

    private static Finding FindingOf(Problem[] alike)
    {
        var first = alike[0];
        return new Finding
        {
            NodeId = IsOfNode(first) ? first.Object.Id : "",
            Hostname = IsOfNode(first) ? first.Object.Name : first.Object.Title(),
            Text = alike.Length > 1 ? $"{first.Cause}; also on {alike.Length - 1} other nodes" : first.Cause,
            Remedy = first.Remedy,
            ProblemIds = { alike.Select(problem => problem.Id) },
        };
    }
}
