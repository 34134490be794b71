using SwarmOrleans.Contracts;
using Outcome = SwarmOrleans.Contracts.RequestGroup.Types.Outcome;

namespace SwarmOrleans.Orchestration.Releases;

/// <summary>The visitors' errors on most of the pages that worked before a release.</summary>
/// <param name="Description">For the user.</param>
/// <param name="MayBeStarting">Most of them got 502, 503, 504 or no response.</param>
/// <param name="AskForTime">Most of them got 503.</param>
/// <param name="AreUnvisited">No version has had a request for those pages in half a minute.</param>
internal sealed record PageErrors(string Description, bool MayBeStarting, bool AskForTime, bool AreUnvisited);

/// <summary>What the visitors' requests say about the pages that worked before a release. Pure.</summary>
internal sealed class SiteRequests
{
    private const int MinErrors = 3;
    private const int MaxBrokenPaths = 1000;
    private const int SampleSize = 10;
    private const long SampleMilliseconds = 10_000;
    private const long UnvisitedMilliseconds = 30_000;
    private const long SuspiciousWaitMilliseconds = 500;

    private readonly DateTimeOffset _now;
    private readonly List<RequestGroup> _earlier;

    public SiteRequests(RequestVerdict verdict, List<SwarmTask> tasks, ReportedRequests report)
    {
        _now = report.At;
        var releaseAge = (long?)(_now - verdict.Since?.ToDateTimeOffset())?.TotalMilliseconds ?? long.MaxValue;
        var versions = tasks.Select(task => task.SpecVersion?.Index ?? 0).Append(verdict.SpecVersion).ToHashSet();
        versions.UnionWith(verdict.IsUnchanged ? verdict.BaselineVersions : []);
        var earlierVersions = verdict.IsUnchanged ? versions : [.. verdict.BaselineVersions.Except(versions)];
        List<RequestGroup> all = [.. report.Groups];
        var earlier = RequestGroups.OfPages(all).FindAll(group => earlierVersions.Contains(group.SpecVersion));
        var waits = UsualWaits.Of(earlier);
        all.RemoveAll(group => UsualWaits.Cover(waits, group));
        earlier.RemoveAll(group => UsualWaits.Cover(waits, group));
        Before = earlier.FindAll(group => group.AgeMilliseconds > releaseAge);
        BrokenPaths = verdict.HasBaseline ? [.. verdict.BrokenPaths] : BrokenAmong(Before, releaseAge);
        var during = earlier.FindAll(group => group.AgeMilliseconds <= releaseAge);
        var working = WorkingAmong(Before).Except(BrokenPaths).Union(WorkingAmong(during)).ToHashSet();

        Own = all.FindAll(IsOwn);
        EarlierFiles = all.FindAll(IsEarlierFile);
        (var pages, _earlier) = OneTimePaths.Fold(RequestGroups.OfPages(Own), earlier.FindAll(g => !IsOwn(g)), working);
        Judged = WorseAnswers.MarkIn(pages.FindAll(group => working.Contains(group.Path)), Before);
        Pages = new SitePages(Judged);
        EarlierFailsToo = !verdict.IsUnchanged && new SitePages(_earlier.Where(IsOfFailingPage)).AreFailing;

        // During the release, the earlier version is also asked for the files of the new one.
        bool IsEarlierFile(RequestGroup group) => group.Kind == RequestGroup.Types.Kind.StaticFile
            && earlierVersions.Contains(group.SpecVersion)
            && !IsOwn(group)
            && (group.IsAnswer() || group.AgeMilliseconds > releaseAge);

        bool IsOwn(RequestGroup group) => group.AgeMilliseconds <= releaseAge
            && (versions.Contains(group.SpecVersion) || group.Outcome == Outcome.Unrouted);
    }

    /// <summary>The pages that were failing when the release began; all of them if most were.</summary>
    public List<ulong> BrokenPaths { get; }

    /// <summary>The requests for pages before the release.</summary>
    public List<RequestGroup> Before { get; }

    /// <summary>The requests for static files to the earlier version.</summary>
    public List<RequestGroup> EarlierFiles { get; }

    /// <summary>All requests to the judged tasks since the release began.</summary>
    public List<RequestGroup> Own { get; }

    /// <summary>Those for the pages that worked.</summary>
    public List<RequestGroup> Judged { get; }

    public SitePages Pages { get; }

    /// <summary>The earlier version has last failed the failing pages too.</summary>
    public bool EarlierFailsToo { get; }

    /// <summary>A page fails, or most would if the requests that are waiting stayed unanswered.</summary>
    public bool IsInDoubt =>
        Pages.Failing.Count > 0 || new SitePages(Judged.Select(AtWorst), goesByLast: true).AreFailing;

    /// <summary>The last ten seconds that had any of the requests, and earlier ones up to ten requests.</summary>
    public static List<RequestGroup> Latest(IEnumerable<RequestGroup> groups)
    {
        var latest = new List<RequestGroup>();
        var count = 0L;
        foreach (var group in groups.OrderBy(group => group.AgeMilliseconds))
        {
            if (count >= SampleSize && group.AgeMilliseconds > latest[0].AgeMilliseconds + SampleMilliseconds)
            {
                break;
            }

            latest.Add(group);
            count += group.Count;
        }

        return latest;
    }

    /// <summary>Null unless most pages fail by the errors after that time.</summary>
    public PageErrors? ErrorsSince(DateTimeOffset start)
    {
        var maxAge = (_now - start).TotalMilliseconds;
        var pages = new SitePages(Judged.Where(group => !group.IsError() || group.AgeMilliseconds < maxAge));
        if (!pages.AreFailing || pages.Errors.Requests() < MinErrors)
        {
            return null;
        }

        var latest = Latest(Judged.Where(group => group.Outcome != Outcome.Pending));
        var errors = Latest(pages.Errors);
        var what = Mostly(group => group.Outcome == Outcome.Unanswered) ? "stayed unanswered" : "failed";
        return new PageErrors(
            $"{pages.Failing.Count} of {pages.Count} pages that worked are down: "
                + $"{latest.Where(g => g.IsError()).Requests()} of the last {latest.Requests()} requests have {what}",
            MayBeStarting: !Mostly(group => group.Outcome == Outcome.Failed),
            AskForTime: Mostly(group => group is { Outcome: Outcome.Unavailable, IsGatewayError: false }),
            AreUnvisited: errors.Concat(_earlier.Where(IsOfFailingPage)).LatestAge() > UnvisitedMilliseconds);

        bool Mostly(Func<RequestGroup, bool> isAlike) => 2 * errors.Where(isAlike).Requests() > errors.Requests();
    }

    // A page that has never worked, such as a scanner's, says nothing about the site.
    private static List<ulong> BrokenAmong(List<RequestGroup> before, long releaseAge)
    {
        var site = new SitePages(before.Where(g => g.IsAnswer() || (g.IsError() && g.WasEverAnswered)), releaseAge);
        var broken = site.AreFailing ? WorkingAmong(before) : site.Failing.Select(page => page.Path);
        return [.. broken.Order().Take(MaxBrokenPaths)];
    }

    private static IEnumerable<ulong> WorkingAmong(List<RequestGroup> groups) =>
        groups.Where(g => g.IsAnswer()).Select(g => g.Path).Union(OneTimePaths.WorkingSiblings(groups));

    private static RequestGroup AtWorst(RequestGroup group) =>
        group is { Outcome: Outcome.Pending, WaitMilliseconds: >= SuspiciousWaitMilliseconds }
            ? new RequestGroup(group) { Outcome = Outcome.Unanswered, AgeMilliseconds = group.WaitMilliseconds }
            : group;

    private bool IsOfFailingPage(RequestGroup group) => Pages.Failing.Exists(page => page.Path == group.Path);
}
