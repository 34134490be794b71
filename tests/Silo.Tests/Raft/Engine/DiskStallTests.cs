using SwarmOrleans.Raft.Engine;

namespace SwarmOrleans.Tests.Silo.Raft.Engine;

public sealed class DiskStallTests
{
    private static readonly TimeSpan Limit = TimeSpan.FromSeconds(1.5);

    private static readonly DiskStall Leader = new()
    {
        Duration = Limit,
        IsLeader = true,
        CommitDelay = Limit,
        OtherMembers = 2,
        ReachableMembers = 2,
    };

    private static readonly DiskStall Follower = Leader with
    {
        IsLeader = false,
        CommitDelay = TimeSpan.Zero,
        ReachableMembers = 0,
    };

    [Fact]
    public void Member_Withdraws_AtTheTimeout()
    {
        foreach (var stall in new[] { Leader, Follower })
        {
            Assert.True(stall.RequiresWithdrawal(Limit));
            Assert.False((stall with { Duration = Limit / 2 }).RequiresWithdrawal(Limit));
        }
    }

    [Fact]
    public void Leader_Stays_WhileTheOtherDisksHangToo() =>
        Assert.False((Leader with { CommitDelay = TimeSpan.Zero }).RequiresWithdrawal(Limit));

    [Fact]
    public void Leader_Stays_WhenNobodyCouldReplaceIt() =>
        Assert.False((Leader with { ReachableMembers = 0 }).RequiresWithdrawal(Limit));

    [Fact]
    public void OnlyMember_Stays() => Assert.False((Follower with { OtherMembers = 0 }).RequiresWithdrawal(Limit));
}
