using System.Net;
using DotNext.Net.Cluster.Consensus.Raft.Membership;
using SwarmOrleans.Contracts;
using SwarmOrleans.Raft.Engine;
using SwarmOrleans.Store;
using SwarmOrleans.Store.Log;
using SwarmOrleans.Testing;

namespace SwarmOrleans.Tests.Silo.Raft;

public sealed class RaftGroupTests : IAsyncLifetime
{
    private readonly RaftGroup _group = new();

    private static CancellationToken Stop => TestContext.Current.CancellationToken;

    public ValueTask InitializeAsync() => ValueTask.CompletedTask;

    public ValueTask DisposeAsync() => _group.DisposeAsync();

    [Fact]
    public async Task OneManager_CommitsAndKeepsItAcrossARestart()
    {
        var member = await _group.AddAsync("a", bootstrap: true);
        (await RaftGroup.CommitAsync(member, "one")).MustBeCommitted();
        await _group.RemoveAsync(member);
        member = await _group.RestartAsync(member);
        var view = await member.Store.ReadAsync(Stop);
        Assert.NotNull(view.FindByName<Service>("one"));
        (await RaftGroup.CommitAsync(member, "two")).MustBeCommitted();
    }

    [Fact]
    [Covers("TestRaftBootstrap", "TestRaftLeader", "TestRaftLogReplication")]
    public async Task ThreeManagers_AnyOfThemCommits_AndReadsWhatOthersWrote()
    {
        var (a, b, c) = await _group.ThreeAsync();
        foreach (var (member, name) in new[] { (a, "one"), (b, "two"), (c, "three") })
        {
            (await RaftGroup.CommitAsync(member, name)).MustBeCommitted();
            Assert.NotNull(member.Store.Current.FindByName<Service>(name));
        }

        foreach (var member in new[] { a, b, c })
        {
            Assert.Equal(3, (await member.Store.ReadAsync(Stop)).Count<Service>());
            Assert.Equal(a.Address.ToString(), member.Log.Leadership.LeaderAddress);
        }
    }

    [Fact]
    [Covers("TestRaftLeaderDown")]
    public async Task LeaderGone_AnotherTakesOver_AndNothingAcknowledgedIsMissing()
    {
        var (a, b, c) = await _group.ThreeAsync();
        for (var i = 0; i < 20; i++)
        {
            (await RaftGroup.CommitAsync(b, $"before-{i}")).MustBeCommitted();
        }

        await _group.RemoveAsync(a);
        (await RaftGroup.CommitAsync(c, "after")).MustBeCommitted();
        Assert.Equal(21, (await b.Store.ReadAsync(Stop)).Count<Service>());
    }

    [Fact]
    [Covers("TestRaftNewNodeGetsData", "TestRaftSnapshot")]
    public async Task NewManager_CatchesUpFromASnapshot_WhileWritesGoOn()
    {
        var a = await _group.AddAsync("a", bootstrap: true, snapshotBytes: 64 << 10);
        for (var i = 0; i < 40; i++)
        {
            await a.Store.CommitAllAsync([.. Enumerable.Range(0, 50).Select(n => new StoreTransaction().Create(RaftGroup.ServiceNamed($"s-{i}-{n}")))], Stop);
        }

        using var writing = new CancellationTokenSource();
        var writer = WriteAsync(a, writing.Token);
        var b = await _group.AddAsync("b", bootstrap: false, snapshotBytes: 64 << 10);
        await _group.JoinAsync(b);
        await writing.CancelAsync();
        var written = await writer;
        Assert.Equal(2000 + written, (await b.Store.ReadAsync(Stop)).Count<Service>());
        Assert.NotEmpty(Directory.GetFiles(Path.Combine(b.Directory, "snapshots"), "*.snap"));
    }

    [Fact]
    public async Task FlippedByteInTheLog_IsFoundAtStart()
    {
        var member = await _group.AddAsync("a", bootstrap: true);
        for (var i = 0; i < 20; i++)
        {
            await RaftGroup.CommitAsync(member, $"s{i}");
        }

        await _group.RemoveAsync(member);
        var file = Directory.GetFiles(Path.Combine(member.Directory, "journal")).Order().First();
        await using (var stream = new FileStream(file, FileMode.Open))
        {
            stream.Seek(200, SeekOrigin.Begin);
            var value = stream.ReadByte();
            stream.Seek(200, SeekOrigin.Begin);
            stream.WriteByte((byte)(value ^ 1));
        }

        var e = await Assert.ThrowsAsync<LogCorruptException>(() => _group.RestartAsync(member));
        Assert.Equal(file, e.File);
        Assert.InRange(e.Offset, 0, 200);
    }

    [Theory]
    [InlineData("journal/0000000001.journal")]
    [InlineData("log/state")]
    public async Task LostFile_IsFoundAtStart(string name)
    {
        var (a, b, c) = await _group.ThreeAsync();
        await _group.RemoveAsync(a);
        (await RaftGroup.CommitAsync(c, "in a later term")).MustBeCommitted();
        await b.Store.ReadAsync(Stop);
        await _group.RemoveAsync(b);
        File.Delete(Path.Combine(b.Directory, name));
        var e = await Assert.ThrowsAsync<LogCorruptException>(() => _group.RestartAsync(b));
        Assert.Contains(Path.GetDirectoryName(name)!, e.File, StringComparison.Ordinal);
    }

    [Fact]
    [Covers("TestRaftForceNewCluster")]
    public async Task SurvivorForcedToGoOnAlone_HasEverything_AndTakesNewMembers()
    {
        var (a, b, c) = await _group.ThreeAsync();
        (await RaftGroup.CommitAsync(b, "before")).MustBeCommitted();
        await a.Store.ReadAsync(Stop);
        await _group.RemoveAsync(b);
        await _group.RemoveAsync(c);
        await _group.RemoveAsync(a);
        a = await _group.RestartAsync(a, forceNewGroup: true);
        (await RaftGroup.CommitAsync(a, "after")).MustBeCommitted();
        Assert.NotNull(a.Store.Current.FindByName<Service>("before"));
        Assert.Single(a.Log.Members);

        var d = await _group.AddAsync("d", bootstrap: false);
        await a.Log.AddMemberAsync(new LogMember(d.Address.ToString()), Stop);
        Assert.NotNull((await d.Store.ReadAsync(Stop)).FindByName<Service>("after"));
    }

    [Fact]
    public async Task LeaderThatCouldNotTellItsNewMember_LeadsAgainOnceTheMemberLearnsOfIt()
    {
        var a = await _group.AddAsync("a", bootstrap: true);
        (await RaftGroup.CommitAsync(a, "before")).MustBeCommitted();
        var b = await _group.AddAsync("b", bootstrap: false);
        await _group.RemoveAsync(a);
        using (var members = new MemberStorage(Path.Combine(a.Directory, "members")))
        {
            // As after a crash between the commit of the change and the next request.
            IClusterConfigurationStorage<EndPoint> storage = members;
            await storage.SaveConfigurationAsync((await storage.LoadConfigurationAsync(Stop)).Add(b.Address), long.MaxValue, Stop);
        }

        a = await _group.RestartAsync(a);
        await b.Log.LearnMembersAsync(a.Log.Members.Select(m => m.Address), Stop);
        (await RaftGroup.CommitAsync(b, "after")).MustBeCommitted();
    }

    [Fact]
    [Covers("TestRaftFollowerLeave")]
    public async Task FollowerThatLeaves_IsNoMember()
    {
        var (a, b, c) = await _group.ThreeAsync();
        await a.Log.RemoveMemberAsync(c.Address.ToString(), Stop);
        Assert.Equal(2, a.Log.Members.Count);
        await _group.RemoveAsync(c);
        (await RaftGroup.CommitAsync(b, "after")).MustBeCommitted();
    }

    [Fact]
    [Covers("TestRaftLeaderLeave")]
    public async Task LeaderThatLeaves_HandsOverFirst()
    {
        var (a, b, c) = await _group.ThreeAsync();
        var led = a.Log.Leadership;
        Assert.True(await a.Log.HandOverAsync(Stop));
        Assert.NotEqual(led.LeaderAddress, a.Log.Leadership.LeaderAddress);
        Assert.False(await a.Log.HandOverAsync(Stop));
        await _group.LetGoAsync(a);
        (await RaftGroup.CommitAsync(b, "after")).MustBeCommitted();
        Assert.NotNull((await c.Store.ReadAsync(Stop)).FindByName<Service>("after"));
        Assert.Equal(2, c.Log.Members.Count);
    }

    private static async Task<int> WriteAsync(RaftMember member, CancellationToken cancellationToken)
    {
        var written = 0;
        while (!cancellationToken.IsCancellationRequested)
        {
            (await RaftGroup.CommitAsync(member, $"w{written}")).MustBeCommitted();
            written++;
        }

        return written;
    }
}
