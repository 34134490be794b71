using SwarmOrleans.Contracts;
using SwarmOrleans.Testing;

namespace SwarmOrleans.Tests.Silo.Raft;

/// <summary>A member whose disk hangs keeps nobody waiting for it, and returns when the disk does.</summary>
public sealed class HungDiskTests : IAsyncLifetime
{
    private readonly RaftGroup _group = new();
    private readonly TaskCompletionSource _diskWorks = new();

    private static CancellationToken Stop => TestContext.Current.CancellationToken;

    public ValueTask InitializeAsync() => ValueTask.CompletedTask;

    public ValueTask DisposeAsync()
    {
        _diskWorks.TrySetResult();
        return _group.DisposeAsync();
    }

    [Fact]
    public async Task Leader_TakesNoPartInTheElectionOfItsSuccessor()
    {
        var (a, b, _) = await _group.ThreeAsync();
        var term = a.Log.EngineTerm;
        HangDisk(a);

        (await RaftGroup.CommitAsync(b, "meanwhile")).MustBeCommitted();

        // A request for its vote would have raised its term.
        Assert.Equal(term, a.Log.EngineTerm);
        Assert.True(b.Log.EngineTerm > term);
        await AssertReturnsAsync(a, "meanwhile");
    }

    [Fact]
    public async Task Follower_Withdraws_AndTheOthersCommit()
    {
        var (a, b, _) = await _group.ThreeAsync();
        HangDisk(b);
        (await RaftGroup.CommitAsync(a, "first")).MustBeCommitted();
        await UntilAsync(() => b.Log.IsWithdrawn && !IsReachable(a, b));

        (await RaftGroup.CommitAsync(a, "meanwhile")).MustBeCommitted();

        await AssertReturnsAsync(b, "meanwhile");
        await UntilAsync(() => IsReachable(a, b));
    }

    [Fact]
    public async Task MemberThatWasIdle_WithdrawsInAnElection()
    {
        var (a, b, c) = await _group.ThreeAsync();
        await b.Store.ReadAsync(Stop);
        HangDisk(b);

        await _group.RemoveAsync(a);
        await UntilAsync(() => b.Log.IsWithdrawn);
        Assert.False(b.Log.Leadership.IsLeader);

        await _group.RestartAsync(a);
        (await RaftGroup.CommitAsync(c, "meanwhile")).MustBeCommitted();
        await AssertReturnsAsync(b, "meanwhile");
    }

    [Fact]
    public async Task WhenBothFollowersHang_TheWriteWaitsForThem()
    {
        var (a, b, c) = await _group.ThreeAsync();
        HangDisk(b);
        HangDisk(c);
        var commit = RaftGroup.CommitAsync(a, "meanwhile").AsTask();
        await UntilAsync(() => b.Log.IsWithdrawn && c.Log.IsWithdrawn);
        Assert.False(commit.IsCompleted);

        _diskWorks.SetResult();

        (await commit).MustBeCommitted();
    }

    private static bool IsReachable(RaftMember leader, RaftMember member) =>
        leader.Log.Members.Single(m => m.Address == member.Address.ToString()).IsReachable;

    private static async Task UntilAsync(Func<bool> isTrue)
    {
        using var limit = StoreWaits.Limit();
        while (!isTrue())
        {
            await Task.Delay(10, limit.Token);
        }
    }

    private void HangDisk(RaftMember member) => _ = member.Log.RunOnDiskThreadAsync(_diskWorks.Task.Wait);

    private async Task AssertReturnsAsync(RaftMember member, string missedService)
    {
        _diskWorks.SetResult();
        await member.Store.WaitForAsync(view => view.FindByName<Service>(missedService) is not null);
        Assert.False(member.Log.IsWithdrawn);
        (await RaftGroup.CommitAsync(member, "after")).MustBeCommitted();
    }
}
