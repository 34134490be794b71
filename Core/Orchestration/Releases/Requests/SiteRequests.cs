using SwarmOrleans.Contracts;
using Outcome = SwarmOrleans.Contracts.RequestGroup.Types.Outcome;

namespace SwarmOrleans.Orchestration.Releases;

/// <summary>What the requests to a routed service say about the pages that worked before a release. Pure.</summary>
internal sealed class SiteRequests
{
    public const int MinRequests = 10;

    private const int MinErrors = 3;
    private const long LatestMilliseconds = 10_000;
    private const long SpreadingMilliseconds = 20_000;
    private const long SuspiciousWaitMilliseconds = 500;

    private readonly List<RequestGroup> _judged;
    private readonly List<RequestGroup> _earlierOfFailing;

    // The requests to the earlier version since the first error.
    private readonly List<RequestGroup> _diverted;

    /// <param name="verdict">The stored one.</param>
    /// <param name="versions">The spec versions of the tasks that are judged.</param>
    /// <param name="reported">Of all versions.</param>
    /// <param name="now">The time.</param>
    public SiteRequests(
        RequestVerdict verdict, HashSet<ulong> versions, IReadOnlyList<RequestGroup> reported, DateTimeOffset now)
    {
        var releaseAge = (long?)(now - verdict.Since?.ToDateTimeOffset())?.TotalMilliseconds ?? long.MaxValue;
        var earlierVersions = verdict.IsUnchanged ? versions : [.. verdict.BaselineVersions.Except(versions)];
        List<RequestGroup> all = [.. RenamedHosts.Follow([.. reported], earlierVersions, versions)];
        var earlier = RequestGroups.OfPages(all).FindAll(group => earlierVersions.Contains(group.SpecVersion));
        Baseline = new PageBaseline(verdict, earlier, releaseAge);
        Own = all.FindAll(group => IsOwn(group) && !UsualWaits.Cover(Baseline.Waits, group));
        EarlierFiles = all.FindAll(IsEarlierFile);
        earlier.RemoveAll(IsOwn);
        (OwnPages, earlier) = OneTimePaths.Fold(RequestGroups.OfPages(Own), earlier, Baseline.Pages);
        if (verdict.InheritsRoute)
        {
            // Nobody knows how long its requests usually wait.
            var ended = OwnPages.Where(group => group.Outcome is not (Outcome.Unanswered or Outcome.Pending));
            Baseline.Pages.UnionWith(ended.Select(group => group.Path));
        }

        _judged = OwnPages.FindAll(group => Baseline.Pages.Contains(group.Path));
        _judged.AddRange(UnreportedErrors(verdict, now));
        Pages = new SitePages(_judged);
        Before = [.. earlier.Where(group => group.AgeMilliseconds > releaseAge)];

        var failing = Pages.Failing.Select(page => page.Path).ToHashSet();
        _earlierOfFailing = verdict.IsUnchanged ? [] : earlier.FindAll(group => failing.Contains(group.Path));
        var firstErrorAge = Pages.Errors.Max(group => (long?)group.AgeMilliseconds);
        _diverted = earlier.FindAll(group => !verdict.IsUnchanged && group.AgeMilliseconds <= firstErrorAge);

        // During the release, the earlier version is also asked for the files of the new one.
        bool IsEarlierFile(RequestGroup group) => group.Kind == RequestGroup.Types.Kind.StaticFile
            && earlierVersions.Contains(group.SpecVersion)
            && !IsOwn(group)
            && (group.IsAnswer() || group.AgeMilliseconds > releaseAge);

        bool IsOwn(RequestGroup group)
        {
            var isNewVersion = !verdict.IsUnchanged && group.SpecVersion >= verdict.SpecVersion;
            var isOfTasks = versions.Contains(group.SpecVersion) || group.Outcome == Outcome.Unrouted;
            return isOfTasks && (isNewVersion || group.AgeMilliseconds <= releaseAge);
        }
    }

    public PageBaseline Baseline { get; }

    /// <summary>The requests for pages before the release.</summary>
    public List<RequestGroup> Before { get; }

    /// <summary>The requests for static files to the earlier version.</summary>
    public List<RequestGroup> EarlierFiles { get; }

    /// <summary>All requests to the judged tasks since the release began.</summary>
    public List<RequestGroup> Own { get; }

    public List<RequestGroup> OwnPages { get; }

    /// <summary>The pages of the baseline that were requested since.</summary>
    public SitePages Pages { get; }

    /// <summary>The requests for those pages that have an outcome.</summary>
    public List<RequestGroup> Ended => field ??= _judged.FindAll(group => group.Outcome != Outcome.Pending);

    /// <summary>
    /// Pages have only just begun to fail, and more may follow. Or most would fail, if their last requests decided and
    /// those that are waiting stayed so.
    /// </summary>
    public bool IsInDoubt => Pages.Errors.Max(group => (long?)group.AgeMilliseconds) < SpreadingMilliseconds
        || new SitePages(_judged.Select(AtWorst), goesByLast: true).AreFailing;

    /// <summary>The visitors that the earlier version has answered in their place count too.</summary>
    public bool HasEnoughErrors =>
        Pages.Errors.Requests() >= MinErrors && Pages.Errors.Concat(_diverted).Requests() >= MinRequests;

    /// <summary>The earlier version has last failed the failing pages too.</summary>
    public bool EarlierFailsToo =>
        new SitePages(_earlierOfFailing.Where(group => !UsualWaits.Cover(Baseline.Waits, group))).AreFailing;

    /// <summary>Since the last error of a failing page.</summary>
    public TimeSpan SinceError => TimeSpan.FromMilliseconds(Pages.Errors.LatestAge() ?? 0);

    /// <summary>Since the last request for a failing page, or the last diverted one.</summary>
    public TimeSpan SinceRequest =>
        TimeSpan.FromMilliseconds(Pages.Errors.Concat(_earlierOfFailing).Concat(_diverted).LatestAge() ?? 0);

    /// <summary>Since any version last answered a failing page; null if that is unknown.</summary>
    public TimeSpan? SinceAnswer
    {
        get
        {
            var answers = Pages.Failing.SelectMany(page => page.Groups).Concat(_earlierOfFailing);
            return answers.Where(g => g.IsAnswer()).LatestAge() is { } age ? TimeSpan.FromMilliseconds(age) : null;
        }
    }

    /// <summary>The last ten seconds that had any of the requests, and earlier ones up to ten requests.</summary>
    public static List<RequestGroup> Latest(IEnumerable<RequestGroup> groups)
    {
        var latest = new List<RequestGroup>();
        var count = 0L;
        foreach (var group in groups.OrderBy(group => group.AgeMilliseconds))
        {
            if (count >= MinRequests && group.AgeMilliseconds > latest[0].AgeMilliseconds + LatestMilliseconds)
            {
                break;
            }

            latest.Add(group);
            count += group.Count;
        }

        return latest;
    }

    private static RequestGroup AtWorst(RequestGroup group) =>
        group is { Outcome: Outcome.Pending, WaitMilliseconds: >= SuspiciousWaitMilliseconds }
            ? new RequestGroup(group) { Outcome = Outcome.Unanswered, AgeMilliseconds = group.WaitMilliseconds }
            : group;

    // The proxy that has seen the errors may be gone. Only answers refute them.
    private List<RequestGroup> UnreportedErrors(RequestVerdict verdict, DateTimeOffset now)
    {
        var reported = _judged.Where(group => group.IsError()).Select(group => group.Path);
        var since = (verdict.FailingSince ?? verdict.Since)?.ToDateTimeOffset() ?? now;
        return
        [
            .. verdict.FailingPaths.Except(reported).Select(path => new RequestGroup
            {
                Path = path,
                Count = 1,
                Outcome = verdict.MayBeStarting ? Outcome.Unavailable : Outcome.Failed,
                IsGatewayError = verdict.MayBeStarting && !verdict.AsksForTime,
                AgeMilliseconds = (long)(now - since).TotalMilliseconds,
            }),
        ];
    }
}
