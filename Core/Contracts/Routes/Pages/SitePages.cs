using Outcome = SwarmOrleans.Contracts.RequestGroup.Types.Outcome;

namespace SwarmOrleans.Contracts;

/// <summary>
/// Whether a site's pages work (REL-14). Managers judge a release by it, and each proxy diverts by it. Pure.
/// </summary>
internal sealed class SitePages
{
    private const int MinTurnedPages = 2;

    /// <param name="groups">The requests for the pages that count.</param>
    /// <param name="now">The age that stands for the present.</param>
    /// <param name="goesByLast">The last request of each page decides.</param>
    public SitePages(IEnumerable<RequestGroup> groups, long now = 0, bool goesByLast = false)
    {
        var pages = groups.Where(group => group.IsError() || group.IsAnswer() || group.Outcome == Outcome.Deferred)
            .GroupBy(group => group.Path)
            .Select(page => new PageState(page, now, goesByLast))
            .ToList();
        var failing = pages.FindAll(page => page.Fails);
        var working = pages.FindAll(page => !page.Fails);

        // A rare page that was last seen before an outage began or ended says nothing about the present.
        var brokenAt = TurningAgeOf(failing);
        var recoveredAt = TurningAgeOf(working);
        Failing = failing.FindAll(page => page.Age <= recoveredAt);
        Working = working.FindAll(page => page.Age <= brokenAt);
    }

    public List<PageState> Failing { get; }

    public List<PageState> Working { get; }

    public int Count => Failing.Count + Working.Count;

    /// <summary>More than half of the pages fail, or half with the home page. Redirects outweigh none.</summary>
    public bool AreFailing
    {
        get
        {
            var working = Working.Count(page => !page.OnlyRedirects);
            return Failing.Count > working || (Failing.Count == working && Failing.Exists(page => page.IsHome));
        }
    }

    /// <summary>The errors of the failing pages.</summary>
    public IEnumerable<RequestGroup> Errors => Failing.SelectMany(page => page.Errors);

    // The latest time at which two of these pages were still the opposite.
    private static long TurningAgeOf(List<PageState> pages) => pages.Select(page => page.FormerAge)
        .OfType<long>()
        .Order()
        .Skip(MinTurnedPages - 1)
        .FirstOrDefault(long.MaxValue);
}
