using SwarmOrleans.Contracts;

namespace SwarmOrleans.Cli.Output;

/// <summary>Chooses the section of the manual's on-call page for a list of problems. Pure.</summary>
internal static class OnCallPage
{
    private const string Path = "docs/operations/on-call.md";

    /// <returns>Null if the page has nothing on any of them.</returns>
    public static string? LinkFor(IEnumerable<ProblemGroup> groups)
    {
        foreach (var group in groups.Where(group => group.Severity != Problem.Types.Severity.Advice))
        {
            var anchor = group.Root.Kind switch
            {
                "node-down" or "manager-unreachable" or "quorum-lost" or "split-brain" => "a-machine-is-dead",
                "release-failed" or "update-paused" => "a-release-has-failed",
                "volume-fault" or "restore" => "data-was-deleted",
                "node-pressure" when IsAboutDisk(group.Root) => "the-disk-is-full",
                _ when group.Severity == Problem.Types.Severity.Critical => "the-site-is-down",
                _ => null,
            };
            if (anchor is not null)
            {
                return $"{Path}#{anchor}";
            }
        }

        return null;
    }

    private static bool IsAboutDisk(Problem problem) =>
        problem.Id.Split('/') is [_, _, "diskpressure" or "inodepressure", ..];
}
