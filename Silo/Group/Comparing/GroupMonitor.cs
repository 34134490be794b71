using Microsoft.Extensions.Logging;
using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Clusters;
using SwarmOrleans.Control.Objects;
using SwarmOrleans.Store;

namespace SwarmOrleans.Silo.Group;

/// <summary>Compares this manager's group with its peers', to notice its removal, its eviction or a split.</summary>
internal sealed partial class GroupMonitor(
    ManagerOptions options, ISwarmStore store, OwnGroup own, PeerChannels peers, PeerVersions versions)
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan LeaderlessInterval = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan ElectionWait = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan StartWait = TimeSpan.FromSeconds(20);

    private readonly ILogger _logger = options.LoggerFactory.CreateLogger<GroupMonitor>();
    private readonly TimeProvider _time = options.TimeProvider;
    private readonly AsyncSignal _unsaved = new();
    private readonly TaskCompletionSource _removed = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private volatile string? _tooOld;

    public SplitTracker Splits { get; } = new(options.TimeProvider);

    /// <summary>The address of a manager that answered the last survey, and is too old; null for none.</summary>
    public string? TooOldManager => _tooOld;

    /// <summary>Runs until cancelled, once the log is open.</summary>
    /// <exception cref="ManagerRemovedException">This manager was removed.</exception>
    /// <exception cref="OutsideGroupException">It has no leader, and must rejoin.</exception>
    public Task RunAsync(CancellationToken cancellationToken) => LoopGroup.RunAsync(
        cancellationToken,
        CompareAsync,
        SaveAsync,
        stop => store.FollowAsync(
            _ => _unsaved.Set(), _ => _unsaved.Set(), stop, ObjectKind.Cluster, ObjectKind.Manager),
        _removed.Task.WaitAsync);

    /// <summary>
    /// Keeps evicted managers from electing a leader among themselves, before their log is open. The log also stays
    /// closed while a member runs a version that is too old, unless this swarm is upgraded already.
    /// </summary>
    /// <inheritdoc cref="RunAsync" path="/exception" />
    public async Task CheckBeforeStartAsync(CancellationToken cancellationToken)
    {
        var began = _time.GetTimestamp();
        string? logged = null;
        while (true)
        {
            var awaited = await CheckAsync(cancellationToken);
            var awaitsUpgrade = _tooOld is not null && own.Id.Length == 0;
            if (!awaitsUpgrade && (awaited is null || _time.GetElapsedTime(began) >= StartWait))
            {
                return;
            }

            if (awaited is not null && awaited != logged)
            {
                LogWaiting(awaited);
                logged = awaited;
            }

            await Task.Delay(LeaderlessInterval, _time, cancellationToken);
        }
    }

    /// <summary>Waits for the eviction of a manager whose address has changed: it must join anew.</summary>
    /// <inheritdoc cref="RunAsync" path="/exception" />
    public async Task AwaitEvictionAsync(CancellationToken cancellationToken)
    {
        LogMoved(options.AdvertiseRemoteApi.ToString(), string.Join(", ", own.StoredMembers));
        while (true)
        {
            await CheckAsync(cancellationToken);
            await Task.Delay(LeaderlessInterval, _time, cancellationToken);
        }
    }

    /// <summary>Takes the report of an authenticated manager, whichever side has called.</summary>
    public void Note(GroupReport other)
    {
        var report = own.Report();
        versions.NoteReport(other.NodeId);
        if (GroupRules.IsRemovedBy(report, other))
        {
            options.State.MarkRemoved();
            _removed.TrySetException(new ManagerRemovedException(report.NodeId, other.Addr));
            return;
        }

        if (GroupRules.AreRivals(report, other) && !report.RivalIds.Contains(other.GroupId))
        {
            LogSplit(other.Leader);
            own.NoteRival(other.GroupId);
            _unsaved.Set();
        }

        if (other is { Leader.Length: > 0, HasLeaderSince: { } since } && other.GroupId == report.GroupId)
        {
            own.Presence.Adopt(since.ToDateTimeOffset());
        }

        Splits.Note(report, other);
    }

    // One round. Returns the address of a manager that may yet evict this one, or null.
    private async Task<string?> CheckAsync(CancellationToken cancellationToken)
    {
        var mayBeEvicted = !HasLeader(store.Leadership);
        var answers = new List<GroupReport>();
        var asking = own.Report();
        string? tooOld = null;
        var survey = new GroupSurvey(peers, options.Security) { OnTooOld = address => tooOld = address };
        await foreach (var other in survey.AskAllAsync(asking, AddressesToAsk(asking), cancellationToken))
        {
            Note(other);
            answers.Add(other);
            if (_removed.Task.IsCompleted || (mayBeEvicted && GroupRules.IsOwnLeader(asking, other)))
            {
                break;
            }
        }

        NoteTooOld(tooOld);
        if (_removed.Task.IsCompleted)
        {
            await _removed.Task;
        }

        if (asking.IsLeader && answers.Exists(other => GroupRules.IsCopyOfLiving(asking, other)))
        {
            await DisownAncestorsAsync(cancellationToken);
        }

        if (mayBeEvicted && GroupRules.FindEvictor(own.Report(), answers) is { } leader)
        {
            throw new OutsideGroupException(leader.Addr) { ReplacedGroupIds = leader.AncestorIds };
        }

        return GroupRules.FindAwaited(asking, answers);
    }

    private void NoteTooOld(string? address)
    {
        if (address is not null && _tooOld is null)
        {
            LogTooOld(address);
        }

        _tooOld = address;
    }

    private static bool HasLeader(Store.Log.LeadershipState leadership) =>
        leadership.IsLeader || leadership.LeaderAddress is not null;

    // The original forgets at its next power cut that it had a leader, so the copy stores the verdict.
    private async Task DisownAncestorsAsync(CancellationToken cancellationToken)
    {
        LogCopy();
        var cluster = store.Current.Cluster!.Clone();
        cluster.GroupOrigin.AncestorIds.Clear();
        try
        {
            await store.CommitAsync(new StoreTransaction().Update(cluster), cancellationToken);
        }
        catch (Exception e) when (e is Store.Log.NotLeaderException or IOException)
        {
            // The next round tries again, as it does after a conflict.
        }
    }

    private async Task CompareAsync(CancellationToken cancellationToken)
    {
        while (true)
        {
            var seen = store.Leadership;
            if (!HasLeader(seen) && await _time.WaitAtMostAsync(ElectionWait, ChangedAsync, cancellationToken))
            {
                continue;
            }

            if (!own.IsForcing)
            {
                await CheckAsync(cancellationToken);
            }

            var isSettled = HasLeader(seen) && !own.IsForcing;
            await _time.WaitAtMostAsync(isSettled ? Interval : LeaderlessInterval, ChangedAsync, cancellationToken);

            Task ChangedAsync(CancellationToken stop) => store.WaitForLeadershipChangeAsync(seen, stop);
        }
    }

    private async Task SaveAsync(CancellationToken cancellationToken)
    {
        while (true)
        {
            own.TrySave();
            await _unsaved.WaitAsync(Interval, _time, cancellationToken);
        }
    }

    // The addresses from the node's start may be all that a manager without a leader has.
    private IEnumerable<string> AddressesToAsk(GroupReport asking)
    {
        var view = store.Current;
        return asking.Members
            .Concat(view.All<Manager>().Select(manager => manager.Addr))
            .Concat(GroupOrigins.Absent(view, _time.GetUtcNow()).SelectMany(manager => manager.Addrs))
            .Concat(asking.Leader.Length == 0 ? options.Managers : [])
            .Where(address => address != asking.Addr);
    }

    [LoggerMessage(5021, LogLevel.Warning,
        "this manager's address {Address} is not in its Raft group ({Members}); it rejoins once the others have a "
        + "leader. If they have no quorum without it, restart it at its old address")]
    private partial void LogMoved(string address, string members);

    [LoggerMessage(5023, LogLevel.Error,
        "the manager at {Address} runs a swarmd older than 0.6.0, which cannot be in one swarm with this version; "
        + "stop swarmd there, install the current package, and start swarmd again")]
    private partial void LogTooOld(string address);

    [LoggerMessage(5034, LogLevel.Information,
        "not voting yet: the manager at {Address} may have replaced this Raft group")]
    private partial void LogWaiting(string address);

    [LoggerMessage(5033, LogLevel.Warning,
        "the swarm that this state was copied from still has a leader; no removal here will stop its managers")]
    private partial void LogCopy();

    [LoggerMessage(5022, LogLevel.Error,
        "the swarm is split: {Leader} leads another Raft group of this cluster; swarmctl status has the remedy")]
    private partial void LogSplit(string leader);
}
