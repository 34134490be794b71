using SwarmOrleans.Contracts;
using Severity = SwarmOrleans.Contracts.Problem.Types.Severity;

namespace SwarmOrleans.Cli.Output;

/// <summary>The text and the exit status of <c>swarmctl status</c>.</summary>
internal static class StatusReport
{
    public static int ExitStatusOf(ListProblemsResponse response) =>
        IsStale(response.Summary) || response.Problems.Any(problem => problem.Severity != Severity.Advice) ? 1 : 0;

    public static void Write(ListProblemsResponse response, int limit, DateTimeOffset now, TextWriter output)
    {
        if (response.Summary is { } summary)
        {
            WriteSummary(summary, output);
        }

        var groups = ProblemGroup.Of(response.Problems).Take(limit).ToList();

        // Each event gets a line before any gets its consequences.
        var shown = groups.Count;
        foreach (var group in groups)
        {
            var age = Text.Age(now - group.Root.Since.ToDateTimeOffset()).ToLowerInvariant();
            var since = group.Severity == Severity.Advice ? "" : $", for {age}";
            var heading = $"{Text.Upper(group.Severity)} {group.Root.Object.Title()}{since}: {group.Cause}";
            ProblemEntry.Write(output, group, group.Root, heading);
            foreach (var effect in group.Effects.Take(limit - shown))
            {
                var line = $"{Text.Upper(effect.Severity)} {effect.Object.Title()}: {effect.Cause}";
                ProblemEntry.Write(output, group, effect, line);
                shown++;
            }
        }

        if (response.Problems.Count > shown)
        {
            output.WriteLine($"{response.Problems.Count - shown + response.Omitted} more: --all shows them");
        }
        else if (response.Omitted > 0)
        {
            output.WriteLine($"{response.Omitted} more: --stack shows those of one stack");
        }

        if (OnCallPage.LinkFor(groups) is { } link)
        {
            output.WriteLine($"In the manual: {link}");
        }

        if (response.Problems.All(problem => problem.Severity == Severity.Advice))
        {
            output.WriteLine(VerdictWithoutProblems(response));
        }
    }

    private static string VerdictWithoutProblems(ListProblemsResponse response)
    {
        if (IsStale(response.Summary))
        {
            return "Health is unknown without a leader.";
        }

        return ProblemEntry.VerdictOn(response.Pending);
    }

    public static bool IsStale(SwarmSummary? summary) => summary is { IsStale: true } or { Managers: > 0, Leader: "" };

    private static void WriteSummary(SwarmSummary summary, TextWriter output)
    {
        var leader = summary.Leader.Length > 0 ? $"the leader is {summary.Leader}" : $"{summary.Manager} has no leader";
        var channels = summary.NotificationChannels > 0 ? $"{summary.NotificationChannels}" : "none";
        output.WriteLine($"Managers:  {summary.Managers}, {leader}");
        if (IsStale(summary))
        {
            output.WriteLine($"Nodes:     {summary.Nodes}, how many are ready is unknown");
            output.WriteLine($"Services:  {summary.Services}, how many replicas are ready is unknown");
        }
        else
        {
            output.WriteLine($"Nodes:     {summary.ReadyNodes} of {summary.Nodes} ready");
            output.WriteLine(
                $"Services:  {summary.Services}, {summary.RunningTasks} of {summary.DesiredTasks} replicas ready");
        }

        output.WriteLine($"Routes:    {summary.Routes}");
        output.WriteLine($"Channels:  {channels}");
        output.WriteLine();
    }
}
