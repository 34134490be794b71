using System.Text.RegularExpressions;
using SwarmOrleans.Contracts;
using SwarmOrleans.Web.Charts;

namespace SwarmOrleans.Web.History;

/// <summary>What a page shows of its time range.</summary>
/// <param name="Range">The range.</param>
/// <param name="Events">Its warnings include a failure to read it.</param>
public sealed partial record PageHistory(TimeRange Range, EventList Events)
{
    public ChartSet Charts { get; init; } = new([]);

    public EventSelection Selection { get; init; } = new();

    /// <summary>The last exit of a service's task that was a failure; null for none.</summary>
    public TimelineEvent? Failure { get; init; }

    /// <summary>The last release or change before it; null if the timeline has none.</summary>
    public TimelineEvent? ChangeBefore { get; init; }

    /// <summary>The events that pass the filter, the newest first.</summary>
    public IReadOnlyList<TimelineEvent> Selected() =>
    [
        .. Events.Events.Reverse()
            .Where(Selection.Matches)
            .OrderByDescending(happened => Range.EndsBefore(happened) ? happened.First : happened.Last),
    ];

    /// <summary>A text without the clauses that only repeat the failure's exit status.</summary>
    public string WithoutFailure(string text)
    {
        if (Failure is not { HasExitStatus: true } failure)
        {
            return text;
        }

        var status = FormattableString.Invariant($"{failure.ExitStatus}");
        return ExitClause().Replace(text, clause => clause.Groups["status"].Value == status ? "" : clause.Value);
    }

    [GeneratedRegex(
        @"([;:,] |^| )(the last: |last (exit|error): |(restarting )?after |with )?(task: )?"
        + @"(exit status (?<status>\d+)|non-zero exit \((?<status>\d+)\))([,:] out of memory)?")]
    private static partial Regex ExitClause();
}
