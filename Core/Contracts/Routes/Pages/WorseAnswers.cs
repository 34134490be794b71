using Kind = SwarmOrleans.Contracts.RequestGroup.Types.Kind;
using Outcome = SwarmOrleans.Contracts.RequestGroup.Types.Outcome;

namespace SwarmOrleans.Contracts;

/// <summary>Compares a page's answer with the one before a release, for tests and visitors (REL-18). Pure.</summary>
internal static class WorseAnswers
{
    /// <param name="before">The earlier version's outcome; null if there was no such version.</param>
    /// <param name="after">The new version's outcome.</param>
    /// <param name="isHome">The page is a home page, which a release does not remove by intent.</param>
    public static bool IsWorse(Outcome? before, Outcome after, bool isHome)
    {
        if (after.IsError())
        {
            return before?.IsError() != true;
        }

        var isRefusal = after == Outcome.BadRequest || (after == Outcome.Missing && isHome);
        return isRefusal && before?.IsAnswer() == true;
    }

    public static bool IsWorse(PageAnswer? before, PageAnswer after) =>
        IsWorse(before?.ToOutcome(), after.ToOutcome(), isHome: true);

    /// <summary>Turns the 4xx statuses that are worse than the earlier version's answers into errors.</summary>
    /// <param name="own">The visitors' requests to the new version.</param>
    /// <param name="earlier">Those to the earlier version. A page that it has refused too stays as it is.</param>
    public static List<RequestGroup> MarkIn(List<RequestGroup> own, IEnumerable<RequestGroup> earlier)
    {
        var refused = earlier.Where(group => group.IsRefusal()).Select(group => group.Path).ToHashSet();
        return own.ConvertAll(group =>
        {
            var before = refused.Contains(group.Path) ? Outcome.Refused : Outcome.Answered;
            var isWorse = IsWorse(before, group.Outcome, group.Kind == Kind.HomePage);
            return isWorse && group.IsRefusal() ? new RequestGroup(group) { Outcome = Outcome.Failed } : group;
        });
    }

    public static Outcome OutcomeOf(int status) => status switch
    {
        >= 502 and <= 504 => Outcome.Unavailable,
        >= 500 => Outcome.Failed,
        400 => Outcome.BadRequest,
        403 or 404 => Outcome.Missing,
        > 400 => Outcome.Refused,
        _ => Outcome.Answered,
    };

    public static Outcome ToOutcome(this PageAnswer answer) => answer switch
    {
        { IsLoop: true } or { LacksHttps: true } => Outcome.Failed,
        { Status: 0 } => Outcome.Unanswered,
        { Status: 503, HasRetryAfter: true } => Outcome.Deferred,
        _ => OutcomeOf((int)answer.Status),
    };

    /// <summary>Such as "status 500".</summary>
    public static string Describe(this PageAnswer answer) => answer switch
    {
        { IsLoop: true } => "a redirect loop",
        { LacksHttps: true } => "a redirect to HTTPS, which its plain-http route does not serve",
        { Status: 0 } => "no response",
        _ => FormattableString.Invariant($"status {answer.Status}"),
    };
}
