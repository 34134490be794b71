using SwarmOrleans.Contracts;
using SwarmOrleans.Store;
using SwarmOrleans.Testing;

namespace SwarmOrleans.Tests.Silo.Raft;

/// <summary>Members that go and come back, one after the other or too many at once.</summary>
public sealed class RestartTests : IAsyncLifetime
{
    private const int SnapshotBytes = 32 << 10;

    private readonly RaftGroup _group = new();

    private static CancellationToken Stop => TestContext.Current.CancellationToken;

    public ValueTask InitializeAsync() => ValueTask.CompletedTask;

    public ValueTask DisposeAsync() => _group.DisposeAsync();

    [Fact]
    public async Task CrashDuringTheFirstWriteOfTheMemberList_DoesNotPreventTheJoin()
    {
        (await RaftGroup.CommitAsync(await _group.AddAsync("a", bootstrap: true), "before")).MustBeCommitted();
        var b = await _group.AddAsync("b", bootstrap: false);
        await _group.RemoveAsync(b);
        await File.WriteAllBytesAsync(Path.Combine(b.Directory, "members"), [], Stop);

        Assert.Null(await SwarmOrleans.Raft.RaftLog.ReadGroupAsync(b.Directory, Stop));
        b = await _group.RestartAsync(b);
        await _group.JoinAsync(b);
        (await RaftGroup.CommitAsync(b, "after")).MustBeCommitted();
    }

    [Fact]
    [Covers("TestRaftRejoin")]
    public async Task MemberThatWasAway_HasWhatWasWrittenMeanwhile()
    {
        var (a, _, c) = await _group.ThreeAsync();
        await _group.RemoveAsync(c);
        (await RaftGroup.CommitAsync(a, "meanwhile")).MustBeCommitted();
        c = await _group.RestartAsync(c);
        Assert.NotNull((await c.Store.ReadAsync(Stop)).FindByName<Service>("meanwhile"));
        (await RaftGroup.CommitAsync(c, "after")).MustBeCommitted();
    }

    [Fact]
    [Covers("TestRestartClusterStaggered")]
    public async Task RestartOfOneMemberAfterTheOther_LosesNothing()
    {
        var (a, b, c) = await _group.ThreeAsync();
        foreach (var (member, index) in new[] { a, b, c }.Select((m, i) => (m, i)))
        {
            await _group.RemoveAsync(member);
            var back = await _group.RestartAsync(member);
            (await RaftGroup.CommitAsync(back, $"s{index}")).MustBeCommitted();
            Assert.Equal(index + 1, (await back.Store.ReadAsync(Stop)).Count<Service>());
        }
    }

    [Fact]
    [Covers("TestRaftQuorumFailure", "TestRaftLogReplicationWithoutLeader", "TestRaftQuorumRecovery")]
    public async Task GroupWithoutMajority_AcceptsNothing_UntilAnotherMemberIsBack()
    {
        var (a, b, c) = await _group.ThreeAsync();
        await _group.RemoveAsync(b);
        await _group.RemoveAsync(c);
        var lonely = await RaftGroup.CommitAsync(a, "lonely");
        Assert.True(lonely.Outcome is CommitOutcome.Unknown or CommitOutcome.Unavailable, lonely.ToString());
        Assert.Null(a.Store.Current.FindByName<Service>("lonely"));

        await _group.RestartAsync(b);
        (await RaftGroup.CommitAsync(a, "after")).MustBeCommitted();
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    [Covers("TestRaftSnapshotRestart", "TestRaftSnapshotForceNewCluster")]
    public async Task Restart_FindsTheSnapshotAndTheEntriesAfterIt(bool isForced)
    {
        var a = await _group.AddAsync("a", bootstrap: true, SnapshotBytes);
        for (var i = 0; i < 20; i++)
        {
            await a.Store.CommitAllAsync([.. Enumerable.Range(0, 50).Select(n => new StoreTransaction().Create(RaftGroup.ServiceNamed($"s-{i}-{n}")))], Stop);
        }

        await _group.RemoveAsync(a);
        Assert.Single(Directory.GetFiles(Path.Combine(a.Directory, "snapshots"), "current"));
        a = await _group.RestartAsync(a, isForced);
        Assert.Equal(1000, (await a.Store.ReadAsync(Stop)).Count<Service>());
        (await RaftGroup.CommitAsync(a, "after")).MustBeCommitted();
    }

    [Fact]
    public async Task FilesThatACrashCutShort_AreGoneAfterARestart()
    {
        var a = await _group.AddAsync("a", bootstrap: true);
        (await RaftGroup.CommitAsync(a, "one")).MustBeCommitted();
        await _group.RemoveAsync(a);
        string[] left = ["guard.new", "x.tmp", "snapshots/7-1.snap.part", "snapshots/current.new"];
        Assert.All(left, name => File.WriteAllText(Path.Combine(a.Directory, name), "cut"));
        a = await _group.RestartAsync(a);
        (await RaftGroup.CommitAsync(a, "two")).MustBeCommitted();
        Assert.All(left.SkipLast(1), name => Assert.NotEqual("cut", Read(Path.Combine(a.Directory, name))));
    }

    private static string Read(string file) => File.Exists(file) ? File.ReadAllText(file) : "";
}
