using Kind = SwarmOrleans.Contracts.RequestGroup.Types.Kind;
using Outcome = SwarmOrleans.Contracts.RequestGroup.Types.Outcome;

namespace SwarmOrleans.Contracts;

/// <summary>Whether one page works, by its own requests alone. Pure.</summary>
internal sealed class PageState
{
    private const long RecentMilliseconds = 5000;

    /// <param name="groups">The page's errors and answers. There is at least one.</param>
    /// <param name="now">The age that stands for the present.</param>
    /// <param name="goesByLast">The last request decides, whatever the others say.</param>
    public PageState(IEnumerable<RequestGroup> groups, long now, bool goesByLast)
    {
        Groups = [.. groups.OrderBy(group => group.AgeMilliseconds).ThenBy(group => group.IsError())];
        Errors = Groups.FindAll(group => group.IsError());
        var recent = Groups.FindAll(group => !goesByLast && group.AgeMilliseconds - now <= RecentMilliseconds);
        var surplus = (2 * recent.Where(group => group.IsError()).Requests()) - recent.Requests();
        var hasErrors = surplus == 0 ? Groups[0].IsError() : surplus > 0;
        Fails = hasErrors && !HasOneBadUrl();
    }

    /// <summary>The latest first.</summary>
    public List<RequestGroup> Groups { get; }

    /// <summary>The latest first.</summary>
    public List<RequestGroup> Errors { get; }

    public bool Fails { get; }

    public ulong Path => Groups[0].Path;

    public bool IsHome => Groups.Exists(group => group.Kind == Kind.HomePage);

    /// <summary>It shows nobody anything, so it says little about the site.</summary>
    public bool OnlyRedirects => Groups.TrueForAll(group => group.IsError() || group.Outcome == Outcome.Redirected);

    /// <summary>Of its last request, in milliseconds.</summary>
    public long Age => Groups[0].AgeMilliseconds;

    /// <summary>When it last did the opposite of what it does now; null for never.</summary>
    public long? FormerAge => Groups.Find(group => group.IsError() != Fails)?.AgeMilliseconds;

    // Such as one item of many, however often it is asked for.
    private bool HasOneBadUrl()
    {
        var url = Errors[0].Url;
        return url != 0
            && Errors.TrueForAll(group => group.Url == url && group.Kind != Kind.HomePage)
            && Groups.Exists(g => g.IsAnswer() && g.Url != url && g.AgeMilliseconds <= Errors[^1].AgeMilliseconds);
    }
}
