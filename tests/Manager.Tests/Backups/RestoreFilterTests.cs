using SwarmOrleans.Control.Backups;

namespace SwarmOrleans.Tests.Unit.Silo.OffsiteBackups;

public sealed class RestoreFilterTests
{
    [Theory]
    [InlineData("./data", "/srv/shop", "/srv/shop/data")]
    [InlineData("./data/", "/srv/shop", "/srv/shop/data")]
    [InlineData("./data", null, "/srv/shop/data")]
    [InlineData("./postgres/data", null, "/srv/shop/postgres/data")]
    [InlineData("./other", null, null)]
    public void RelativePath_MeansOnePath_NotEachThatEndsLikeIt(string name, string? directory, string? expected)
    {
        string[] paths = ["/srv/shop/postgres/data", "/srv/shop/data"];

        Assert.Equal(expected, RestoreFilter.Resolve(name, directory, paths));
    }
}
