using SwarmOrleans.Silo.History;

namespace SwarmOrleans.Tests.Unit.Silo.History;

/// <summary>A manager's copy of histories.</summary>
public sealed class HistoryCacheTests
{
    private readonly HistoryCache _cache = new();

    [Fact]
    public void Book_KeepsTheLastDecisions_AndTellsOfGaps()
    {
        Assert.True(_cache.Add("web", Of(1, 150)));
        Assert.True(_cache.Add("web", Of(140, 260)));
        Assert.Equal((HistoryCache.MaxDecisions, 61L, 260L), (_cache.Of("web").Count, _cache.Of("web")[0].Number, _cache.Of("web")[^1].Number));

        Assert.False(_cache.Add("web", Of(262, 262)));
        Assert.False(_cache.Add("api", Of(5, 6)));
        _cache.Replace("web", Of(100, 262));
        _cache.Replace("web", Of(1, 10));
        Assert.Equal(262, _cache.Of("web")[^1].Number);
    }

    [Fact]
    public void Book_HasRoomForSoManyServices_TheQuietestGoesFirst()
    {
        for (var i = 0; i <= HistoryCache.MaxServices; i++)
        {
            _cache.Add($"s{i}", [new Decision(DateTimeOffset.UnixEpoch.AddSeconds(i == 0 ? 1_000_000 : i), "x") { Number = 1 }]);
        }

        Assert.Equal((1, 0, 1), (_cache.Of("s0").Count, _cache.Of("s1").Count, _cache.Of("s2").Count));
    }

    private static Decision[] Of(int first, int last) =>
        [.. Enumerable.Range(first, last - first + 1).Select(i => new Decision(DateTimeOffset.UnixEpoch.AddSeconds(i), "x") { Number = i })];
}
