using System.Net;
using System.Net.Sockets;
using System.Reflection;
using DotNext.IO.Log;
using DotNext.Net.Cluster;
using DotNext.Net.Cluster.Consensus.Raft;
using SwarmOrleans.Raft.Engine;
using SwarmOrleans.Raft.Journaling;
using SwarmOrleans.Raft.Snapshots;

namespace SwarmOrleans.Tests.Silo.Raft.Engine;

public sealed class BoundedReplicationTests
{
    private static readonly JournalEntry[] Entries = [new(1, 1, null, false, new byte[10]), new(2, 1, null, false, new byte[10])];

    private static CancellationToken Stop => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData(true, HeartbeatResult.ReplicatedWithLeaderTerm, HeartbeatResult.ReplicatedWithLeaderTerm)]
    [InlineData(false, HeartbeatResult.ReplicatedWithLeaderTerm, HeartbeatResult.Replicated)]
    [InlineData(false, HeartbeatResult.Rejected, HeartbeatResult.Rejected)]
    [InlineData(false, HeartbeatResult.Replicated, HeartbeatResult.Replicated)]
    public async Task Answer_CountsOnlyWhenItIsForTheWholeRound(bool isWhole, HeartbeatResult answer, HeartbeatResult counted)
    {
        var sent = await Replication(new Follower(answer)).SendAsync(Entries, isWhole, Stop);
        Assert.Equal(counted, sent.Value.Result);
    }

    [Fact]
    public async Task AnswerToASnapshot_IsNotCounted()
    {
        var sent = await Replication(new Follower()).SendSnapshotAsync(new SnapshotDescriptor(7, 1, 100, "00"), Stop);
        Assert.Equal(HeartbeatResult.Replicated, sent.Value.Result);
    }

    [Fact]
    public async Task RequestThatFails_MakesTheNextOnesSmaller_DownToALimit()
    {
        var bound = new RequestSizeLimit(TimeSpan.FromSeconds(1));
        var failing = Replication(new Broken(new TimeoutException()), bound);
        await Assert.ThrowsAsync<TimeoutException>(async () => await failing.SendAsync(Entries, false, Stop));
        Assert.Equal(RequestSizeLimit.FirstBytes / 2, bound.Bytes);
        for (var i = 0; i < 10; i++)
        {
            await Assert.ThrowsAsync<TimeoutException>(async () => await failing.SendAsync(Entries, false, Stop));
        }

        Assert.Equal(RequestSizeLimit.MinBytes, bound.Bytes);
    }

    // A member that waits for a heartbeat after each part would take minutes for what crosses its link in seconds. A new leader's first request is one that
    // members cannot use, and it leads only when they have taken the second one.
    [Theory]
    [InlineData(false, HeartbeatResult.ReplicatedWithLeaderTerm, 1)]
    [InlineData(false, HeartbeatResult.Rejected, 1)]
    [InlineData(true, HeartbeatResult.Rejected, 1)]
    [InlineData(true, HeartbeatResult.ReplicatedWithLeaderTerm, 0)]
    public async Task MemberThatLacksMore_GetsTheNextRequestAtOnce(bool isWhole, HeartbeatResult answer, int expected)
    {
        var continued = 0;
        var late = new SlowFollowerProbe((_, _) => Task.FromResult(FollowerStatus.Lost), Timeout.InfiniteTimeSpan);
        var replication = new BoundedReplication<Result<ReplicationStatus>>(new Follower(answer), new RequestSizeLimit(TimeSpan.Zero), late, () => continued++);
        await replication.SendAsync(Entries, isWhole, Stop);
        Assert.Equal(expected, continued);
    }

    // The log tells replication from other reads by the type of its answer: an engine that answers otherwise would not be bounded at all.
    [Fact]
    public void Engine_ReadsTheLogForReplicationWithThatAnswer() => Assert.Contains(
        typeof(RaftCluster).Assembly.GetTypes().SelectMany(t => t.GetInterfaces()),
        i => i == typeof(ILogEntryConsumer<IRaftLogEntry, Result<ReplicationStatus>>));

    [Fact]
    public async Task MemberThatIsLate_ButFollows_StillSupportsItsLeader_AndHasAcknowledgedNothing()
    {
        var late = new MemberUnavailableException(new Member(), null, new OperationCanceledException());
        var sent = await Replication(new Broken(late), isFollowing: true).SendAsync(Entries, true, Stop);
        Assert.Equal(HeartbeatResult.Replicated, sent.Value.Result);
    }

    [Fact]
    public async Task MemberThatIsLate_AndDoesNotFollowOrCannotBeAsked_IsLost()
    {
        var late = new MemberUnavailableException(new Member(), null, new EndOfStreamException());
        await Assert.ThrowsAsync<MemberUnavailableException>(async () => await Replication(new Broken(late)).SendAsync(Entries, true, Stop));
    }

    [Fact]
    public async Task MemberThatCannotBeReached_IsNotAsked()
    {
        var gone = new MemberUnavailableException(new Member(), null, new SocketException());
        await Assert.ThrowsAsync<MemberUnavailableException>(
            async () => await Replication(new Broken(gone), isFollowing: true).SendAsync(Entries, true, Stop));
    }

    // Asked only when the request has failed, it would have heard nothing of its leader for too long.
    [Fact]
    public async Task MemberThatIsLate_IsAskedWhileTheRequestIsUnderWay()
    {
        var asked = new TaskCompletionSource<EndPoint>();
        var slow = new Slow();
        var late = new SlowFollowerProbe(
            (member, _) =>
            {
                asked.SetResult(member);
                return Task.FromResult(FollowerStatus.Following);
            },
            TimeSpan.FromMilliseconds(1));
        var sending = new BoundedReplication<Result<ReplicationStatus>>(slow, new RequestSizeLimit(TimeSpan.Zero), late, () => { }).SendAsync(Entries, true, Stop).AsTask();
        Assert.Equal(slow.Receiver.EndPoint, await asked.Task.WaitAsync(TimeSpan.FromSeconds(30), Stop));
        Assert.False(sending.IsCompleted);
        slow.Answer.SetException(new MemberUnavailableException(slow.Receiver, null, new OperationCanceledException()));
        Assert.Equal(HeartbeatResult.Replicated, (await sending).Value.Result);
    }

    [Fact]
    public async Task MemberThatHasWithdrawn_IsOnlyProbed_UntilItReturns()
    {
        var status = FollowerStatus.Withdrawn;
        var late = new SlowFollowerProbe((_, _) => Task.FromResult(status), Timeout.InfiniteTimeSpan);
        var follower = new Slow();
        var replication = new BoundedReplication<Result<ReplicationStatus>>(
            follower, new RequestSizeLimit(TimeSpan.Zero), late, () => { });
        var reset = new IOException("reset", new SocketException((int)SocketError.ConnectionReset));
        follower.Answer.SetException(new MemberUnavailableException(follower.Receiver, null, reset));

        for (var round = 0; round < 3; round++)
        {
            Assert.Equal(HeartbeatResult.Replicated, (await replication.SendAsync(Entries, true, Stop)).Value.Result);
        }

        Assert.Equal(1, follower.Requests);

        status = FollowerStatus.Following;
        await replication.SendAsync(Entries, true, Stop);
        Assert.Equal(2, follower.Requests);
    }

    // Where the engine keeps it elsewhere, members are asked only when a request has failed.
    [Fact]
    public void Engine_KeepsWhomItSendsToInThatField() => Assert.Contains(
        typeof(RaftCluster).Assembly.GetTypes().Where(t => t.GetInterfaces().Contains(typeof(ILogEntryConsumer<IRaftLogEntry, Result<ReplicationStatus>>))),
        t => t.FullName == SlowFollowerProbe.SenderType
            && t.GetField(SlowFollowerProbe.MemberField, BindingFlags.Instance | BindingFlags.NonPublic) is not null);

    private static BoundedReplication<Result<ReplicationStatus>> Replication(
        ILogEntryConsumer<IRaftLogEntry, Result<ReplicationStatus>> follower, RequestSizeLimit? bound = null, bool isFollowing = false) =>
        new(
            follower,
            bound ?? new RequestSizeLimit(TimeSpan.Zero),
            new SlowFollowerProbe(
                (_, _) => Task.FromResult(isFollowing ? FollowerStatus.Following : FollowerStatus.Lost),
                Timeout.InfiniteTimeSpan),
            () => { });

    private sealed class Member : IClusterMember
    {
        public event Action<ClusterMemberStatusChangedEventArgs> MemberStatusChanged
        {
            add { }
            remove { }
        }

        public EndPoint EndPoint { get; } = new IPEndPoint(IPAddress.Loopback, 1);

        public bool IsLeader => false;

        public bool IsRemote => true;

        public ClusterMemberStatus Status => ClusterMemberStatus.Unknown;

        public ValueTask<IReadOnlyDictionary<string, string>> GetMetadataAsync(bool refresh = false, CancellationToken token = default) =>
            new(new Dictionary<string, string>());

        public Task<bool> ResignAsync(CancellationToken token) => Task.FromResult(false);
    }

    private sealed class Slow : ILogEntryConsumer<IRaftLogEntry, Result<ReplicationStatus>>
    {
#pragma warning disable IDE1006 // named as the engine names it
        private readonly Member member = new();
#pragma warning restore IDE1006

        public TaskCompletionSource<Result<ReplicationStatus>> Answer { get; } = new();

        public Member Receiver => member;

        public int Requests { get; private set; }

        public ValueTask<Result<ReplicationStatus>> ReadAsync<TEntry, TList>(TList entries, long? snapshotIndex, CancellationToken token)
            where TEntry : IRaftLogEntry
            where TList : IReadOnlyList<TEntry>
        {
            Requests++;
            return new(Answer.Task);
        }
    }

    private sealed class Broken(Exception failure) : ILogEntryConsumer<IRaftLogEntry, Result<ReplicationStatus>>
    {
        public ValueTask<Result<ReplicationStatus>> ReadAsync<TEntry, TList>(TList entries, long? snapshotIndex, CancellationToken token)
            where TEntry : IRaftLogEntry
            where TList : IReadOnlyList<TEntry> => throw failure;
    }
}
