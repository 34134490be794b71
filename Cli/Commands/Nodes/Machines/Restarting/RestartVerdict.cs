using SwarmOrleans.Contracts;
using Severity = SwarmOrleans.Contracts.Problem.Types.Severity;

namespace SwarmOrleans.Cli.Commands.Nodes;

/// <summary>Whether a restarted node lets an upgrade or a reboot go on. Pure.</summary>
internal static class RestartVerdict
{
    /// <summary>The IDs of all problems, with their severity, so that a worse one is a new one.</summary>
    public static List<string> KnownProblems(Diagnosis diagnosis) =>
    [
        .. from problem in diagnosis.Problems.Concat(diagnosis.Pending)
           from severity in Enum.GetValues<Severity>()
           where severity <= problem.Severity
           select KeyOf(problem, severity),
    ];

    /// <summary>Null if it does.</summary>
    public static string? ObstacleOf(
        string nodeId, Diagnosis diagnosis, IReadOnlyList<string> knownProblems, RestartOptions options)
    {
        // The stored description may be from before the restart.
        var report = diagnosis.Nodes.FirstOrDefault(node => node.NodeId == nodeId);
        if (report?.Outcome != NodeExamination.Types.Outcome.Examined)
        {
            return "it does not answer the checks of doctor";
        }

        var problems = diagnosis.Problems.Concat(diagnosis.Pending);
        foreach (var problem in problems.Where(options.IsStoppedBy))
        {
            var isKnown = knownProblems.Contains(KeyOf(problem, problem.Severity));
            if (!isKnown && !options.IgnoredKinds.Contains(problem.Kind))
            {
                return $"{problem.Object.Title()} has a new problem: {problem.Cause} "
                    + $"(if the {options.Work} has not caused it, pass --ignore-problem {problem.Kind})";
            }
        }

        return null;
    }

    /// <summary>Whether the problem is about a node or running services. Warnings about backups are not.</summary>
    public static bool IsSerious(Problem problem) => problem switch
    {
        { Severity: Severity.Critical } => true,
        { Kind: "below-replicas" or "crash-loop" or "overlay-blocked" or "no-engine" or "no-overlay" } => true,
        { Severity: Severity.Warning, Object.Type: ProblemObject.Types.Type.Node } => true,
        _ => false,
    };

    private static string KeyOf(Problem problem, Severity severity) => $"{problem.Id}.{(int)severity}";
}
