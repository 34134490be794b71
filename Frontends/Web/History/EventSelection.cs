using System.Globalization;
using System.Text.RegularExpressions;
using Google.Protobuf.WellKnownTypes;
using Microsoft.AspNetCore.WebUtilities;
using SwarmOrleans.Contracts;
using Kind = SwarmOrleans.Contracts.TimelineEvent.Types.Kind;

namespace SwarmOrleans.Web.History;

/// <summary>The filter and the page of a list of events, from its URL.</summary>
public sealed partial record EventSelection
{
    public const int PageSize = 25;

    /// <summary>The most events that one list reads.</summary>
    public const int Depth = 2000;

    internal static IReadOnlyList<(string Name, string Title, Kind[] Kinds)> Groups { get; } =
    [
        ("", "All but scheduling", []),
        ("all", "All", []),
        ("failures", "Failures", []),
        ("changes", "Releases and changes", [Kind.Release, Kind.Change]),
        ("exits", "Exits and health", [Kind.Exit, Kind.Oom, Kind.Health]),
        ("problems", "Problems", [Kind.Problem, Kind.Resolved]),
        ("nodes", "Nodes", [Kind.Node]),
        ("backups", "Backups and restores", [Kind.Backup, Kind.Restore]),
        ("scheduling", "Scheduling", [Kind.Decision]),
    ];

    public string Group { get; private init; } = "";

    public string Term { get; private init; } = "";

    /// <summary>From 1.</summary>
    public int Page { get; private init; } = 1;

    /// <summary>The newest event of the first page, so that new events do not shift the later pages.</summary>
    public Timestamp? Newest { get; private init; }

    /// <summary>Why the URL's filter is not used; null if it is.</summary>
    public string? Error { get; private init; }

    /// <summary>The filter's parameters, each with an ampersand after it.</summary>
    public string Query =>
        (Group.Length > 0 ? $"kind={Group}&" : "") + (Term.Length > 0 ? $"q={Uri.EscapeDataString(Term)}&" : "");

    public static EventSelection Parse(string query)
    {
        const int MaxPage = Depth / PageSize;
        var values = QueryHelpers.ParseQuery(query);
        var group = values.GetValueOrDefault("kind").ToString();
        if (!Groups.Any(known => known.Name == group))
        {
            return new() { Error = $"kind must be one of {string.Join(", ", Groups.Skip(1).Select(g => g.Name))}" };
        }

        var number = values.GetValueOrDefault("page", "1").ToString();
        if (!int.TryParse(number, CultureInfo.InvariantCulture, out var page) || page is < 1 or > MaxPage)
        {
            return new() { Error = $"page must be a number from 1 to {MaxPage}" };
        }

        return new EventSelection
        {
            Group = group,
            Term = values.GetValueOrDefault("q").ToString().Trim(),
            Page = page,
            Newest = TimeRange.TimeOf(values.GetValueOrDefault("newest")),
        };
    }

    /// <summary>Adds the part of the filter that managers apply.</summary>
    internal EventQuery Narrow(EventQuery query)
    {
        var narrow = new EventQuery(query) { OnlyFailures = Group == "failures" };
        narrow.Kinds.AddRange(Groups.First(known => known.Name == Group).Kinds);
        if (Newest is not null && (query.Until is null || Newest < query.Until))
        {
            narrow.Until = Newest;
        }

        return narrow;
    }

    internal bool Matches(TimelineEvent happened)
    {
        var isScheduling = happened.Kind == Kind.Decision && Scheduling().IsMatch(happened.Text);
        if (Group == (isScheduling ? "" : "scheduling"))
        {
            return false;
        }

        return Term.Length == 0
            || $"{EventLinks.SubjectOf(happened)} {EventSentences.Of(happened)}"
                .Contains(Term, StringComparison.OrdinalIgnoreCase);
    }

    [GeneratedRegex(@"^(a task is|\d+ tasks are) (placed|created|replaced|stopped)")]
    private static partial Regex Scheduling();
}
