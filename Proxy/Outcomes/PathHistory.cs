using SwarmOrleans.Contracts;
using Kind = SwarmOrleans.Contracts.RequestGroup.Types.Kind;
using Outcome = SwarmOrleans.Contracts.RequestGroup.Types.Outcome;
using static Microsoft.AspNetCore.Http.StatusCodes;

namespace SwarmOrleans.Proxy;

/// <summary>The latest requests for one path, at each of the last few versions of its service.</summary>
internal sealed class PathHistory(RequestKey first)
{
    private const int MaxVersions = 4;
    private const int MaxGroups = 16;
    private const int MaxRankedAnswers = 60;
    private const long GroupTicks = 2 * TimeSpan.TicksPerSecond;

    // By spec version, oldest first.
    private readonly Dictionary<ulong, List<Group>> _versions = [];
    private TimeSpan _usedAt;

    // These leave out canaries, which are compared with them.
    private long _answered;
    private long _late;
    private long _unanswered;

    /// <summary>The lowest is evicted, so a crawler displaces no popular path.</summary>
    public TimeSpan Rank => _usedAt + TimeSpan.FromMinutes(Math.Min(_answered + _late, MaxRankedAnswers));

    /// <summary>A quarter of its answers were late, or no client has ever waited long enough for one.</summary>
    public bool UsuallyWaits => Works ? 3 * _late >= _answered : _unanswered > 0;

    public bool Works => _answered + _late > 0;

    public bool HasAnswered(ulong version, TimeSpan since) =>
        _versions.TryGetValue(version, out var groups) && groups.Exists(group => group.IsAnswer && group.At >= since);

    public void Add(TrackedRequest request, Outcome outcome, Outcome? replaced, TimeSpan now)
    {
        _usedAt = now;
        if (request.Backend.Spec.CanaryId == 0)
        {
            _answered += outcome is Outcome.Answered or Outcome.Redirected ? 1 : 0;
            _late += outcome == Outcome.AnsweredLate ? 1 : 0;
            _unanswered += outcome == Outcome.Unanswered ? 1 : 0;
        }

        var groups = GroupsOf(request.Backend.Spec.SpecVersion);
        if (replaced is not null && LatestOf(groups, replaced.Value) is { } revoked && --revoked.Count == 0)
        {
            groups.Remove(revoked);
        }

        var group = Count(groups, request.Key, outcome, now);
        group.IsGatewayError = outcome == Outcome.Unavailable && request.Status != Status503ServiceUnavailable;
        group.WaitMilliseconds = Math.Max(group.WaitMilliseconds, (long)request.Elapsed.TotalMilliseconds);
    }

    /// <summary>The proxy has no route for it any more.</summary>
    public void AddUnrouted(RequestKey key, TimeSpan now)
    {
        if (Works)
        {
            Count(_versions.Values.MaxBy(groups => groups[^1].At)!, key, Outcome.Unrouted, now);
        }
    }

    public bool HasErrors(HashSet<ulong> versions)
    {
        foreach (var (version, groups) in _versions)
        {
            if (versions.Contains(version) && groups.Exists(group => group.MayBeWorse))
            {
                return true;
            }
        }

        return false;
    }

    public IEnumerable<RequestGroup> Report(ulong path, TimeSpan now) =>
        _versions.SelectMany(version => version.Value, (version, group) => new RequestGroup
        {
            Path = path,
            Siblings = first.Siblings,
            Url = group.Url,
            Kind = group.Kind,
            SpecVersion = version.Key,
            Outcome = group.Outcome,
            Count = group.Count,
            AgeMilliseconds = (long)(now - group.At).TotalMilliseconds,
            WaitMilliseconds = group.WaitMilliseconds,
            WasEverAnswered = Works,
            IsGatewayError = group.IsGatewayError,
        });

    private static Group Count(List<Group> groups, RequestKey key, Outcome outcome, TimeSpan now)
    {
        var group = LatestOf(groups, outcome);
        if (group is null || group.At.Ticks / GroupTicks != now.Ticks / GroupTicks)
        {
            if (groups.Count == MaxGroups)
            {
                // The last group of each outcome stays, so a long outage does not erase the answers before it.
                groups.Remove(groups.Find(old => old != LatestOf(groups, old.Outcome))!);
            }

            group = new Group { Outcome = outcome, Url = key.Url };
            groups.Add(group);
        }

        group.Count++;
        group.At = now;
        group.Url = group.Url == key.Url ? group.Url : 0;
        group.Kind = group.Kind == Kind.Other ? key.Kind : group.Kind;
        return group;
    }

    private static Group? LatestOf(List<Group> groups, Outcome outcome)
    {
        for (var i = groups.Count - 1; i >= 0; i--)
        {
            if (groups[i].Outcome == outcome)
            {
                return groups[i];
            }
        }

        return null;
    }

    private List<Group> GroupsOf(ulong version)
    {
        if (_versions.TryGetValue(version, out var known))
        {
            return known;
        }

        if (_versions.Count == MaxVersions)
        {
            EvictVersion();
        }

        return _versions[version] = [];
    }

    // A series of failed releases does not displace the version that they were rolled back to.
    private void EvictVersion()
    {
        var oldestFirst = _versions.OrderBy(version => version.Value[^1].At).ToList();
        var lastGood = oldestFirst.FindLastIndex(version => version.Value[^1].IsAnswer);
        _versions.Remove(oldestFirst[lastGood == 0 ? 1 : 0].Key);
    }

    private sealed class Group
    {
        public required Outcome Outcome { get; init; }

        public ulong Url { get; set; }

        public Kind Kind { get; set; }

        public uint Count { get; set; }

        public TimeSpan At { get; set; }

        public long WaitMilliseconds { get; set; }

        public bool IsGatewayError { get; set; }

        public bool IsAnswer => Outcome.IsAnswer();

        public bool MayBeWorse => WorseAnswers.IsWorse(Outcome.Answered, Outcome, Kind == Kind.HomePage);
    }
}
