using SwarmOrleans.Agent.Backups;
using SwarmOrleans.Contracts;
using SwarmOrleans.Contracts.Databases;

namespace SwarmOrleans.Tests.Unit.Agent.OffsiteBackups;

public sealed class AccountLayoutTests
{
    [Theory]
    [InlineData("db", "", "db", "", "/data", "/aside")]
    [InlineData("db", "", "db", "18/docker", "/data/18/docker", "/aside")]
    [InlineData("db", "pg", "db", "pg/main", "/data/main", "/aside/pg")]
    [InlineData("db", "pg", "db", "pg2", null, "/aside/pg")]
    [InlineData("/srv/all/pg", "", "/srv/all", "pg", "/data", "/aside/pg")]
    public void DataDirectory_IsFoundInTheContainer_WhichMountsTheRestoredFilesInItsPlace(
        string source, string subpath, string volume, string relative, string? path, string restored)
    {
        var mount = new Mount { Source = source, Target = "/data", VolumeOptions = new() { Subpath = subpath } };
        var other = new Mount { Source = "/srv/all-other", Target = "/other" };
        var asides = new Dictionary<string, string> { [volume] = "/aside" };
        var layout = new AccountLayout(new ContainerSpec { Mounts = { mount, other } }, asides);

        Assert.Equal(path, layout.PathOf(volume, relative));
        var written = layout.OfRestored().Mounts.Where(each => each is { Readonly: false, Source.Length: > 0 });
        Assert.Equal((restored, "/data"), (Assert.Single(written).Source, written.Single().Target));
    }

    [Theory]
    [InlineData("postgres -c wal_level=logical", " '-c' 'wal_level=logical'")]
    [InlineData("-c wal_level=logical", " '-c' 'wal_level=logical'")]
    [InlineData("sh -c start", "")]
    public void Server_GetsTheFlagsOfItsService_ButNotThoseOfAScript(string command, string flags)
    {
        var service = new ContainerSpec { Args = { command.Split(' ') } };

        var script = AccountScripts.CommandOf("read", DatabaseKind.Postgres, "/data", service);

        Assert.EndsWith($"-former/data'{flags}", script.Split('\n')[0]);
    }
}
