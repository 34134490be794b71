using CsCheck;
using SwarmOrleans.Contracts;
using SwarmOrleans.Contracts.Databases;

namespace SwarmOrleans.Tests.Unit.Databases;

public sealed class ServerVersionTests
{
    private const string Known = "MYSQL_VERSION=8.4";

    private static readonly Gen<string> Texts = Gen
        .OneOf("8", "10", "0", "99999999999", ".", ":", "=", "-", "lts", "٣", "\n", " ", "MYSQL_VERSION=")
        .Array[0, 6]
        .Select(parts => string.Concat(parts));

    [Theory]
    [InlineData("PG_MAJOR=17 PG_VERSION=17.2-1.pgdg120+1", "", "PG_MAJOR=17")]
    [InlineData("MYSQL_VERSION=8.4.3-1.el9", "--max-connections=5", Known)]
    [InlineData("MYSQL_VERSION=8.4.3-1.el9", "mysqld", Known)]
    [InlineData("MARIADB_VERSION=1:11.4.4+maria~ubu2404", "", "MARIADB_VERSION=11.4")]
    [InlineData("MONGO_VERSION=8.0.4", "", "MONGO_VERSION=8.0")]
    [InlineData("REDIS_VERSION=7.4.1", "redis-server", "REDIS_VERSION=7.4")]
    [InlineData("VALKEY_VERSION=8.1.0", "", "VALKEY_VERSION=8.1")]
    [InlineData("PG_MAJOR=17", "pg_dump", "")]
    [InlineData("MYSQL_VERSION=lts", "", "")]
    [InlineData("MYSQL_VERSION", "", "")]
    [InlineData("NGINX_VERSION=1.27", "", "")]
    public void Series_IsThatOfTheImage_IfItRunsItsServer(string environment, string argument, string expected)
    {
        var spec = new ContainerSpec { Args = { argument.Split(' ', StringSplitOptions.RemoveEmptyEntries) } };

        Assert.Equal(expected, ServerSeries.Of(spec, environment.Split(' ')));
    }

    [Fact]
    public void VariableOfTheSpec_IsNoVersion() =>
        Assert.Empty(ServerSeries.Of(new ContainerSpec { Env = { Known } }, [Known]));

    [Theory]
    [Covers("REL-30")]
    [InlineData("8.0.40-debian", true)]
    [InlineData("5", true)]
    [InlineData("8.4.0", false)]
    [InlineData("8", false)]
    [InlineData("8.10", false)]
    [InlineData("10.0", false)]
    [InlineData("lts", false)]
    [InlineData("", false)]
    public void Tag_IsOlder_OnlyIfItNamesAnEarlierSeries(string tag, bool isOlder) =>
        Assert.Equal(isOlder, ServerSeries.IsOlder(ServerSeries.OfTag(tag, Known), Known));

    [Fact]
    public void OtherProduct_IsNotOlder()
    {
        Assert.False(ServerSeries.IsOlder(Known, "MARIADB_VERSION=11.4"));
        Assert.False(ServerSeries.IsOlder(Known, ""));
    }

    [Fact]
    public void Releases_AreOrderedByTheirFirstTwoNumbers() => Gen.Int[0, 12].Array[6].Seeded().Sample(n =>
    {
        var version = ServerSeries.OfTag($"{n[0]}.{n[1]}.{n[2]}", Known);
        var other = ServerSeries.Of(new ContainerSpec(), [$"MYSQL_VERSION=1:{n[3]}.{n[4]}.{n[5]}-1"]);
        Assert.Equal((n[0], n[1]).CompareTo((n[3], n[4])) < 0, ServerSeries.IsOlder(version, other));
    }, iter: 2000);

    [Fact]
    public void AnyText_GivesASeriesOrNothing_AndIsNotBothOlderAndNewer() => Texts.Array[2].Seeded().Sample(texts =>
    {
        var version = ServerSeries.OfTag(texts[0], Known);
        Assert.Matches(@"\A(MYSQL_VERSION=[0-9]{1,4}(\.[0-9]{1,4})?)?\z", version);
        Assert.Equal(version, ServerSeries.Of(new ContainerSpec(), [$"MYSQL_VERSION={texts[0]}"]));
        Assert.Equal(version, ServerSeries.OfTag(ServerSeries.NumberOf(version), Known));
        Assert.False(ServerSeries.IsOlder(texts[0], texts[1]) && ServerSeries.IsOlder(texts[1], texts[0]));
    }, iter: 2000);
}
