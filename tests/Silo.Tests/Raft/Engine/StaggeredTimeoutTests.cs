using SwarmOrleans.Raft.Engine;

namespace SwarmOrleans.Tests.Silo.Raft.Engine;

public sealed class StaggeredTimeoutTests
{
    private const int TimeoutMs = 300;

    // A member is refused by all that would wait longer than it has. A lost one counts against it.
    [Theory]
    [InlineData(3, 425)]
    [InlineData(5, 475)]
    [InlineData(7, 575)]
    public void WhoeverIsLost_OneMemberGetsAMajoritySoon_BeforeTheNextOneStands(int members, int latestMs)
    {
        for (var lost = 0; lost < members; lost++)
        {
            var turns = Enumerable.Range(0, members).Where(place => place != lost).Select(place => StaggeredTimeout.Of(place, TimeoutMs)).ToList();
            var elected = Enumerable.Range(1, turns.Count).First(granted => granted - (turns.Count - granted) - 1 > 0) - 1;
            Assert.InRange(turns[elected].UpperMs, TimeoutMs, latestMs);
            Assert.All(turns.Skip(elected + 1), later => Assert.True(later.LowerMs - turns[elected].UpperMs >= TimeoutMs / 12));
        }
    }

    [Fact]
    public void PlacesBeyondTheLast_BeginAnew() => Assert.Equal(StaggeredTimeout.Of(0, TimeoutMs), StaggeredTimeout.Of(7, TimeoutMs));
}
