using SwarmOrleans.Contracts;
using Kind = SwarmOrleans.Contracts.RequestGroup.Types.Kind;
using Outcome = SwarmOrleans.Contracts.RequestGroup.Types.Outcome;

namespace SwarmOrleans.Orchestration.Releases;

/// <summary>Compares the requests to a service's new tasks with those to the version before them. Pure.</summary>
internal sealed class VersionComparison
{
    public const int MinRequests = 10;

    private const int MinBaselineRequests = 3;
    private const int MaxStoredPaths = 32;
    private const int MinFailingPaths = 3;
    private const double OnePathAllowance = 0.15;
    private const double WaitTolerance = 1.5;

    // Answers and errors that are closer than this are mixed: neither has followed the other.
    private static readonly TimeSpan Overlap = TimeSpan.FromSeconds(1);

    private readonly Dictionary<ulong, RequestTally> _oldPaths;
    private readonly HashSet<ulong> _answered;

    // By each path whose requests usually wait, the longest wait in milliseconds.
    private readonly Dictionary<ulong, long> _usualWaits;

    public VersionComparison(RequestVerdict verdict, HashSet<ulong> newVersions, IEnumerable<RequestGroup> groups)
    {
        var baseline = verdict.BaselineVersions.Except(newVersions).ToHashSet();
        var all = new RequestTally(RenamedHosts.Follow([.. groups], baseline, newVersions));
        var ended = all.Where(group => group.Outcome != Outcome.Pending);
        Old = ended.Where(group => baseline.Contains(group.SpecVersion));
        New = ended.Where(group => newVersions.Contains(group.SpecVersion));
        _oldPaths = Old.ByPath();
        _answered = [.. _oldPaths.Where(path => WasAnswered(path.Value)).Select(path => path.Key)];
        _answered.UnionWith(verdict.AnsweredPaths);
        if (verdict.InheritsRoute)
        {
            // Nobody knows how long its requests usually wait.
            _answered.UnionWith(New.Where(group => group.Outcome != Outcome.Unanswered).ByPath().Keys);
        }

        _usualWaits = _oldPaths.Where(path => UsuallyWaits(path.Value) && !verdict.AnsweredPaths.Contains(path.Key))
            .ToDictionary(path => path.Key, path => path.Value.Groups.Max(group => group.WaitMilliseconds));
        Judged = WithoutMisleadingPaths(New.Where(IsJudged));
        Latest = Judged.Latest(MinRequests);
        AwaitsFirstAnswer = Judged.Requests == 0
            && all.Groups.Exists(group => newVersions.Contains(group.SpecVersion) && IsJudged(group));
    }

    public RequestTally Old { get; }

    public RequestTally New { get; }

    /// <summary>The requests to new tasks on paths that the version before answered.</summary>
    public RequestTally Judged { get; }

    public RequestTally Latest { get; }

    /// <summary>All such requests are in flight, and too young to tell.</summary>
    public bool AwaitsFirstAnswer { get; }

    /// <summary>The busiest paths that the version before answered promptly.</summary>
    public IEnumerable<ulong> PathsToStore => _answered.Except(_usualWaits.Keys)
        .OrderByDescending(path => (_oldPaths.GetValueOrDefault(path)?.Answers, path))
        .Take(MaxStoredPaths);

    /// <summary>The version before has ended in errors: on the same paths, or on several that once worked.</summary>
    public bool OldFailsToo
    {
        get
        {
            var same = OldOfFailingPaths.ToList();
            if (same.Count > 0 && same.TrueForAll(path => RequestTally.IsError(path.Groups[0])))
            {
                return true;
            }

            var working = Old.Where(group => group.WasEverAnswered && group.Outcome != Outcome.Refused);
            var errors = working.Groups.TakeWhile(RequestTally.IsError).Where(g => g.Outcome != Outcome.Unanswered);
            var last = new RequestTally(errors);
            return last.Requests >= MinBaselineRequests && last.ByPath().Count > 1 && Fails(working.Latest(1), 0.5);
        }
    }

    /// <summary>Since the version before last answered a path that the new tasks fail; null if unknown.</summary>
    public TimeSpan? SinceOldAnswer => OldOfFailingPaths.Min(path => path.SinceAnswer);

    /// <summary>The version before has answered after the new tasks had begun to fail.</summary>
    public bool NewTasksFailAlone => Latest.Errors >= MinBaselineRequests
        && (SinceOldAnswer + Overlap)?.TotalMilliseconds < Latest.Groups.Last(RequestTally.IsError).AgeMilliseconds;

    private IEnumerable<RequestTally> OldOfFailingPaths => Latest.Groups.Where(RequestTally.IsError)
        .Select(group => _oldPaths.GetValueOrDefault(group.Path))
        .OfType<RequestTally>()
        .Distinct();

    /// <summary>Compares the requests that count as new with all others, whatever their versions.</summary>
    public static VersionComparison Of(IEnumerable<RequestGroup> groups, Func<RequestGroup, bool> isNew) => new(
        new RequestVerdict { BaselineVersions = { 0 } },
        newVersions: [1],
        groups.Select(group => new RequestGroup(group) { SpecVersion = isNew(group) ? 1UL : 0 }));

    /// <summary>Whether that share of the latest requests fails, and not because of one URL.</summary>
    public bool NewTasksFail(double share)
    {
        // The health URL that a monitor polls does not speak for a site whose pages all fail.
        var failing = Latest.ByPath().Values.Count(path => path.Errors == path.Requests);
        var hasOneWorkingPath = failing >= MinFailingPaths
            && Judged.ByPath().Values.Count(path => !RequestTally.IsError(path.Groups[0])) == 1;
        return Fails(Latest, hasOneWorkingPath ? share - OnePathAllowance : share) && !IsOneBadUrl();
    }

    /// <summary>Errors that fail no release, but that its author should know of; empty for none.</summary>
    public string WarningOf(Service service) => DescribeErrors() is { Length: > 0 } errors
        ? $"{errors}; see \"swarmctl route logs {service.Spec.ForwardedRoutes().First().Host}\""
        : "";

    private string DescribeErrors()
    {
        var latest = New.Where(group => !IsUsualWait(group)).Latest(MinRequests);
        var lasting = latest.ByPath().Values.Where(path => !(path.SinceError > path.SinceAnswer + Overlap));
        var errors = lasting.Sum(path => path.Errors);
        if (errors > 0 && 2 * errors >= latest.Requests)
        {
            return $"{latest.Errors} of its last {latest.Requests} requests have failed or stayed unanswered";
        }

        var broken = Judged.ByPath().Values.Count(HasBroken);
        if (broken > 0)
        {
            return $"it fails all requests for {broken} of the paths that used to work";
        }

        var refused = Latest.CountOf(Outcome.Refused);
        var wasRefusing = Old.Groups.SkipWhile(group => !RequestTally.IsAnswer(group))
            .Any(group => group.Outcome == Outcome.Refused && IsJudged(group));
        var refusesAll = Judged.ByPath().Values.All(path => path.Groups[0].Outcome == Outcome.Refused);
        return refused >= MinBaselineRequests && refusesAll && !wasRefusing
            ? $"{refused} of its last {Latest.Requests} requests got a 4xx status, on paths that used to work"
            : "";
    }

    // An application that fails every page still serves its static files, and often its health URL.
    private static RequestTally WithoutMisleadingPaths(RequestTally requests)
    {
        var pages = requests.Where(group => group.Kind != Kind.StaticFile);
        var working = requests.ByPath().Where(path => !RequestTally.IsError(path.Value.Groups[0]))
            .Select(path => path.Key)
            .ToHashSet();
        var workingPages = pages.ByPath().Keys.Count(working.Contains);
        if (workingPages <= 1 && HasBroken(pages.Where(group => group.Kind == Kind.HomePage)))
        {
            return requests.Where(group => group.Kind == Kind.HomePage || !working.Contains(group.Path));
        }

        return Fails(pages.Latest(MinRequests), 0.5)
            ? requests.Where(group => group.Kind != Kind.StaticFile || !working.Contains(group.Path))
            : requests;
    }

    private static bool Fails(RequestTally tally, double share) =>
        tally.Errors > 0 && tally.Errors >= share * tally.Requests && !tally.HasRecovered;

    private static bool WasAnswered(RequestTally path)
    {
        var latest = path.Latest(MinBaselineRequests);
        return latest.Answers > 0 && !HasBroken(path) && !Fails(latest, 0.5);
    }

    private static bool HasBroken(RequestTally path) =>
        new RequestTally(path.Groups.TakeWhile(RequestTally.IsError)).Requests >= MinBaselineRequests
        && !(path.SinceAnswer <= path.SinceError + Overlap);

    private static bool UsuallyWaits(RequestTally path) =>
        4 * path.CountOf(Outcome.AnsweredLate, Outcome.Unanswered) >= path.Requests;

    private bool IsJudged(RequestGroup group) => _answered.Contains(group.Path) && !IsUsualWait(group);

    private bool IsUsualWait(RequestGroup group) => group.Outcome is Outcome.Unanswered or Outcome.Pending
        && _usualWaits.TryGetValue(group.Path, out var longest)
        && group.WaitMilliseconds <= longest * WaitTolerance;

    // However often it is asked for, as long as another one works.
    private bool IsOneBadUrl()
    {
        var errors = Latest.Groups.FindAll(RequestTally.IsError);
        var bad = errors[0];
        if (errors.Exists(group => group.Path != bad.Path))
        {
            return false;
        }

        var hasOneUrl = bad.Url != 0 && errors.TrueForAll(group => group.Url == bad.Url);
        var other = Judged.Groups.Find(group => group.Path != bad.Path || (hasOneUrl && group.Url != bad.Url));
        return other is not null && RequestTally.IsAnswer(other);
    }
}
