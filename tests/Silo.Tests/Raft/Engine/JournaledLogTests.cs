using System.Net;
using DotNext.IO.Log;
using DotNext.Net.Cluster.Consensus.Raft;
using DotNext.Net.Cluster.Consensus.Raft.StateMachine;
using Microsoft.Extensions.Logging.Abstractions;
using SwarmOrleans.Raft.Engine;
using SwarmOrleans.Raft.Journaling;
using SwarmOrleans.Raft.Snapshots;
using SwarmOrleans.Store;
using NotLeaderException = SwarmOrleans.Store.Log.NotLeaderException;

namespace SwarmOrleans.Tests.Silo.Raft.Engine;

public sealed class JournaledLogTests : IAsyncDisposable
{
    private readonly TemporaryDirectory _directory = new();
    private readonly MemberStorage _members;
    private readonly SwarmStore _store = new(new SwarmStoreOptions { ManagerId = "a", BootId = "boot", Keyring = Keyring.Generate() });
    private readonly JournaledLog _log;

    public JournaledLogTests()
    {
        _members = new MemberStorage(Path.Combine(_directory.Path, "members"));
        _log = Open("", Timeout.InfiniteTimeSpan);
    }

    private static CancellationToken Stop => TestContext.Current.CancellationToken;

    private IAuditTrail<IRaftLogEntry> Trail => _log;

    public async ValueTask DisposeAsync()
    {
        await _log.DisposeAsync();
        await _store.DisposeAsync();
        _members.Dispose();
        _directory.Dispose();
    }

    [Fact]
    public async Task AppendOfAFollower_IsOnDiskBeforeItReturns()
    {
        for (var start = 1; start <= 21; start += 5)
        {
            await FollowAsync(start, 1, 1, 1, 1, 1);
            Assert.Equal(start + 4, OnDisk().Last().Index);
        }
    }

    [Fact]
    public async Task EntriesOfAnotherLeader_ReplaceWhatFollows_AndTheSameOnesChangeNothing()
    {
        await FollowAsync(1, 1, 1, 1, 1);
        await FollowAsync(2, 1);
        Assert.Equal([1L, 1, 1, 1], OnDisk().Select(e => e.Term));
        await FollowAsync(3, 2);
        Assert.Equal([1L, 1, 2], OnDisk().Select(e => e.Term));
        Assert.Equal(3, Trail.LastEntryIndex);
    }

    [Fact]
    public async Task Commit_GoesNoFurtherThanTheLeadersLogIsKnownToBeThisOne()
    {
        await FollowAsync(1, 1, 1, 1, 1);
        await FollowAsync(2, 1);
        await Trail.CommitAsync(4, Stop);
        Assert.Equal(2, Trail.LastCommittedEntryIndex);
        await FollowAsync(5);
        await Trail.CommitAsync(4, Stop);
        Assert.Equal(4, Trail.LastCommittedEntryIndex);
    }

    [Fact]
    public async Task CommitOfALeader_IsOnDisk()
    {
        var index = await Trail.AppendAsync(Entry(1), Stop);
        await Trail.CommitAsync(index, Stop);
        Assert.Equal(index, OnDisk().Last().Index);
    }

    [Fact]
    public async Task ReplicationOfAPart_IsNotCounted()
    {
        for (var i = 0; i < 3; i++)
        {
            await Trail.AppendAsync(new BinaryLogEntry { Term = 1, Content = new byte[RequestSizeLimit.FirstBytes / 2] }, Stop);
        }

        var follower = new Follower();
        var part = await Trail.ReadAsync(follower, 1, 3, Stop);
        Assert.Equal((2, HeartbeatResult.Replicated), (follower.Received, part.Value.Result));
        var rest = await Trail.ReadAsync(follower, 3, 3, Stop);
        Assert.Equal((1, HeartbeatResult.ReplicatedWithLeaderTerm), (follower.Received, rest.Value.Result));
    }

    [Fact]
    public async Task StoppedLog_SendsReadersElsewhere()
    {
        var reading = _log.WaitUntilAppliedAsync(1, Stop);
        await _log.DisposeAsync();
        await Assert.ThrowsAsync<NotLeaderException>(async () => await reading);
    }

    [Fact]
    public async Task LeaderWhoseDiskTakesNothing_IsNotHeldUp_AndCommitsNothing()
    {
        await using var log = Open("slow-", TimeSpan.FromMilliseconds(20));
        IAuditTrail<IRaftLogEntry> trail = log;
        await trail.AppendAsync(new LogEntryProducer<BinaryLogEntry>([Entry(1)]), 1, skipCommitted: true, Stop);
        using var diskWorks = new ManualResetEventSlim();
        var hang = log.RunOnDiskThreadAsync(diskWorks.Wait);
        try
        {
            var index = await trail.AppendAsync(Entry(1), Stop);
            await trail.CommitAsync(index, Stop);
            var first = log.DiskDelay;
            await trail.CommitAsync(index, Stop);
            Assert.Equal(0, trail.LastCommittedEntryIndex);
            Assert.True(first > TimeSpan.Zero && log.DiskDelay > first);
        }
        finally
        {
            diskWorks.Set();
            await hang;
        }
    }

    // No payload: nothing is applied to the store, which could not read it.
    private static BinaryLogEntry Entry(long term) => new() { Term = term, Content = ReadOnlyMemory<byte>.Empty };

    private JournaledLog Open(string prefix, TimeSpan timeout)
    {
        var machine = new ReplicaStateMachine(
            _store, _members, new SnapshotFiles(_directory.Sub(prefix + "snapshots")), _ => Task.CompletedTask, (_, _) => Task.CompletedTask, new SnapshotSchedule(16 << 20, new IPEndPoint(IPAddress.Loopback, 1)), NullLogger.Instance);
        var journal = Journal.Open(_directory.Sub(prefix + "journal"), 0, 0, 0, out var entries);
        return new JournaledLog(new WriteAheadLog.Options { Location = _directory.Sub(prefix + "log") }, machine, journal, entries, 0) { DiskTimeout = timeout };
    }

    private ValueTask FollowAsync(long start, params long[] terms) =>
        Trail.AppendAsync(new LogEntryProducer<BinaryLogEntry>([.. terms.Select(Entry)]), start, skipCommitted: true, Stop);

    private List<JournalEntry> OnDisk() => JournalCopy.Read(Path.Combine(_directory.Path, "journal"));
}
