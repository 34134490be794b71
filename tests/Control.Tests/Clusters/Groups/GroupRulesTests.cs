using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Clusters;
using static SwarmOrleans.Tests.Unit.Control.Reports;

namespace SwarmOrleans.Tests.Unit.Control;

/// <summary>MGR-10 and MGR-11.</summary>
public sealed class GroupRulesTests
{
    [Theory]
    [InlineData("")]
    [InlineData("a")]
    [InlineData("b")]
    public void Removal_IsAccepted_WhetherOrNotTheOldGroupHasALeader(string leader)
    {
        var survivor = Forced().Removing("a", "b");

        Assert.True(GroupRules.IsRemovedBy(Old("a", leader), survivor));
        Assert.False(GroupRules.IsSplit(survivor, Old("a", leader)));
        Assert.False(GroupRules.AreRivals(survivor, Old("a", leader)));
    }

    [Fact]
    public void Removal_IsAccepted_FromTheOwnGroup_AndFromAnEarlierVersion()
    {
        Assert.True(GroupRules.IsRemovedBy(Old("a"), Old("b").Removing("a")));
        Assert.True(GroupRules.IsRemovedBy(Old("a"), new GroupReport { NodeId = "b", RemovedIds = { "a" } }));
        Assert.False(GroupRules.IsRemovedBy(Old("s"), Old("b").Removing("a")));
    }

    [Fact]
    public void Start_WaitsForASilentMember_AndForTheLeaderOfAGroupThatReplacesItsOwn()
    {
        Assert.Equal("s", GroupRules.FindAwaited(Old("a"), [Old("b")]));
        Assert.Equal("s", GroupRules.FindAwaited(Old("a"), [Old("b"), Forced(leader: "")]));
    }

    [Fact]
    public void Start_DoesNotWait_OnceAllHaveAnswered_OrIfItsGroupHasJustHadALeader()
    {
        Assert.Null(GroupRules.FindAwaited(Old("a"), [Old("b"), Old("s")]));
        Assert.Null(GroupRules.FindAwaited(Forced(leader: ""), []));
        Assert.Null(GroupRules.FindAwaited(Old("a"), [Old("b", leader: "b")]));
        Assert.Null(GroupRules.FindAwaited(Old("a"), [new GroupReport(Old("b")) { HasLeaderSince = new() }]));
    }

    [Fact]
    public void MutualRemoval_StopsNeither_EvenThroughAManagerThatJoinedLater()
    {
        var old = Old("a", leader: "a").Removing("s");
        var joined = Forced("t").Removing("a", "b");

        Assert.False(GroupRules.IsRemovedBy(old, joined));
        Assert.True(GroupRules.IsSplit(old, joined));
        Assert.Null(GroupRules.FindEvictor(Old("a").Removing("s"), [Forced().Removing("a", "b")]));
    }

    [Theory]
    [InlineData(99, true)]
    [InlineData(101, false)]
    public void CopyThatWasCutOff_RemovesOnlyAnOriginalThatHadNoLeaderAtItsStart(long leaderSince, bool survives)
    {
        var copy = new GroupReport(Forced("c", "c").Removing("a", "b")) { CopiedAt = new() { Seconds = 100 } };
        var original = new GroupReport(Old("a", leader: "b")) { HasLeaderSince = new() { Seconds = leaderSince } };
        var electing = new GroupReport(original) { Leader = "" };

        Assert.Equal(!survives, GroupRules.IsRemovedBy(original, copy));
        Assert.Equal(survives, GroupRules.FindEvictor(electing, [copy]) is null);
        Assert.Equal((survives, survives), (GroupRules.IsSplit(original, copy), GroupRules.IsSplit(copy, original)));
    }

    [Fact]
    public void Copy_NeitherRemovesNorEvicts_AndIsReported()
    {
        var copy = Of("c", "copy", "c", "c").Removing("a", "b");

        Assert.False(GroupRules.IsRemovedBy(Old("a", leader: "b"), copy));
        Assert.Null(GroupRules.FindEvictor(Old("a"), [copy]));
        Assert.True(GroupRules.IsSplit(Old("a", leader: "b"), copy));
    }

    [Fact]
    public void LeaderlessRestOfAReplacedGroup_CannotStopItsSuccessor()
    {
        Assert.False(GroupRules.IsRemovedBy(Forced(), Old("a").Removing("s")));
        Assert.True(GroupRules.IsRemovedBy(Forced(), Old("a", leader: "a").Removing("s")));
    }

    [Fact]
    public void EvictedManager_Rejoins_UnlessItsOwnGroupHasALeader()
    {
        Assert.Equal("s", GroupRules.FindEvictor(Old("a"), [Old("b"), Forced()])?.Addr);
        Assert.False(GroupRules.IsSplit(Forced(), Old("a")));
        Assert.Null(GroupRules.FindEvictor(Old("a"), [Forced(), Old("b", leader: "b")]));
        Assert.Null(GroupRules.FindEvictor(Old("a", leader: "b"), [Forced()]));
    }

    [Fact]
    public void DemotedManager_Rejoins_UnlessTheLeaderIsOfAnOlderTerm()
    {
        var leader = new GroupReport(Of("b", "initial", "b", "b", "s")) { Term = 4 };

        Assert.NotNull(GroupRules.FindEvictor(new GroupReport(Old("a")) { Term = 4 }, [leader]));
        Assert.Null(GroupRules.FindEvictor(new GroupReport(Old("a")) { Term = 5 }, [leader]));
    }

    [Fact]
    public void AfterTwoLeaders_NoRestartDiscardsALog()
    {
        Assert.True(GroupRules.AreRivals(Old("a", leader: "b"), Forced()));
        var restarted = GroupReports.WithRival(Old("a"), "forced");

        Assert.Null(GroupRules.FindEvictor(restarted, [Forced()]));
        Assert.True(GroupRules.IsSplit(Forced(), restarted));
        Assert.Null(GroupRules.FindEvictor(Forced("t", leader: ""), [Old("b", leader: "b")]));
    }

    [Fact]
    public void SplitOfAnEarlierVersion_IsFoundByItsMembers_AndAnElectionIsNone()
    {
        Assert.True(GroupRules.IsSplit(Old("a", leader: "b"), Of("s", "", "s", "s")));
        Assert.False(GroupRules.IsSplit(Old("a", leader: "a"), Old("b", leader: "b")));
    }

    [Fact]
    public void InEveryMeeting_BothSidesAgreeOnASplit_AndAtMostOneGivesWay()
    {
        var olds = Variants(leader => Old("a", leader), "a", "s", "forced");
        var forced = Variants(leader => Forced(leader: leader), "s", "a", "initial");
        foreach (var (one, other) in olds.SelectMany(one => forced.Select(other => (one, other))))
        {
            var ending = (Ends(one, other) ? 1 : 0) + (Ends(other, one) ? 1 : 0);
            var isSplit = GroupRules.IsSplit(one, other);
            Assert.Equal(isSplit, GroupRules.IsSplit(other, one));
            Assert.True(ending + (isSplit ? 1 : 0) <= 1, $"{one} and {other}");
            Assert.True(ending == 1 || isSplit || !one.IsLeader || !other.IsLeader, $"{one} and {other}");
        }

        static bool Ends(GroupReport own, GroupReport other) =>
            GroupRules.IsRemovedBy(own, other) || GroupRules.FindEvictor(own, [other]) is not null;
    }

    private static List<GroupReport> Variants(Func<string, GroupReport> create, string id, string peer, string rival)
    {
        List<GroupReport> reports = [create(""), create(id)];
        reports.AddRange(reports.ConvertAll(report => report.Removing(peer)));
        reports.AddRange(reports.ConvertAll(report => GroupReports.WithRival(report, rival)));
        return reports;
    }
}
