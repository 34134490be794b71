using SwarmOrleans.Agent.Backups;
using SwarmOrleans.Agent.Volumes;

namespace SwarmOrleans.Tests.Unit.Agent.OffsiteBackups;

public sealed class ServerSessionsTests
{
    private const string Output = "path\t/18/docker\npassword\ta\tb \nsystem\t77\ntimeline\t2\nposition\t1/2A000028\n"
        + "keep\t\nserver_version_num\t180001\nwal_block_size\t8192\nwal_segment_size\t16777216\n"
        + "oldest\t000000000000000100000029\n";

    [Fact]
    public void Description_IsRead_AndNoNameOfATableChangesIt()
    {
        var reply = ServerSessions.Parse(Output + string.Concat(Enumerable.Repeat("unlogged\tt\ntimeline\t9\n", 50)));

        var server = reply.Server;
        Assert.Equal(("77", 2u, 18u, "18/docker"), (server.SystemId, server.Timeline, server.Major, server.DataPath));
        Assert.Equal((0x12A000028UL, 0x129000000UL), (reply.Position, reply.OldestPosition));
        Assert.Equal(("a\tb ", "", 10), (reply.Password, reply.KeepSize, server.UnloggedTables.Count));
    }

    [Fact]
    public void GarbledDescription_IsReadOrRefused()
    {
        Assert.Throws<BackupException>(() => ServerSessions.Parse("sh: psql: not found"));
        var random = new Random(1);
        for (var round = 0; round < 1000; round++)
        {
            var text = string.Concat(Output.Select(c => random.Next(60) == 0 ? "\t\n/-F09\0"[random.Next(8)] : c));
            Assert.True(Record.Exception(() => ServerSessions.Parse(text)) is null or BackupException, text);
        }
    }
}
