using SwarmOrleans.Contracts;
using SwarmOrleans.Contracts.Databases;

namespace SwarmOrleans.Tests.Unit.Agent;

public sealed class DatabaseKindTests
{
    [Theory]
    [InlineData("/home/postgres/pgdata")]
    [InlineData("/home/postgres/pgdata/data/")]
    public void TimescaleHa_IsPostgres_WithItsDataInItsOwnHome(string target)
    {
        var container = new ContainerSpec { Image = "timescale/timescaledb-ha:pg17" };
        Mount[] mounts = [new() { Target = "/home/postgres/pgdata/backup" }, new() { Target = target }];

        Assert.Same(DatabaseKind.Postgres, DatabaseSpecs.KindOf(container));
        Assert.Same(mounts[1], DatabaseSpecs.DataMountOf(container, DatabaseKind.Postgres, mounts));
    }
}
