using Kind = SwarmOrleans.Contracts.RequestGroup.Types.Kind;
using Outcome = SwarmOrleans.Contracts.RequestGroup.Types.Outcome;

namespace SwarmOrleans.Contracts;

/// <summary>What proxies and managers ask of groups of requests. Pure.</summary>
internal static class RequestGroups
{
    public static bool IsError(this Outcome outcome) =>
        outcome is Outcome.Failed or Outcome.Unavailable or Outcome.Unanswered;

    public static bool IsAnswer(this Outcome outcome) =>
        outcome is Outcome.Answered or Outcome.AnsweredLate or Outcome.Redirected;

    public static bool IsError(this RequestGroup group) => group.Outcome.IsError();

    public static bool IsAnswer(this RequestGroup group) => group.Outcome.IsAnswer();

    /// <summary>A task or the proxy has answered with a 4xx status.</summary>
    public static bool IsRefusal(this RequestGroup group) =>
        group.Outcome is Outcome.Refused or Outcome.BadRequest or Outcome.Missing or Outcome.Unrouted;

    public static long Requests(this IEnumerable<RequestGroup> groups) => groups.Sum(group => group.Count);

    /// <summary>The age of the latest, in milliseconds; null for none.</summary>
    public static long? LatestAge(this IEnumerable<RequestGroup> groups) =>
        groups.Min(group => (long?)group.AgeMilliseconds);

    /// <summary>Leaves out the paths that any proxy takes for no page. An older one knows fewer kinds.</summary>
    public static List<RequestGroup> OfPages(IReadOnlyCollection<RequestGroup> groups)
    {
        var others = groups.Where(group => !IsPage(group.Kind)).Select(group => group.Path).ToHashSet();
        return [.. groups.Where(group => !others.Contains(group.Path))];
    }

    public static bool IsPage(Kind kind) => kind is Kind.Other or Kind.HomePage;
}
