using SwarmOrleans.Tests.EndToEnd.Harness;

namespace SwarmOrleans.Tests.EndToEnd;

/// <summary>A mistake and a dead machine, with default options.</summary>
public sealed class PointInTimeTests : ContinuousLabTest
{
    [Fact]
    public async Task DroppedTable_ReturnsWithExactlyTheEarlierRows_AndALostMachineLosesNone()
    {
        await OpenAsync(new LabOptions { Hosts = 2 });
        await UntilStreamingAsync();
        var first = await ChainAsync();
        Assert.Equal(Hosts[0], await ReceiverAsync());
        Assert.Equal("1GB\n0", await SqlAsync("show wal_keep_size", "select count(*) from pg_replication_slots"));
        await WriteAsync(100);
        var before = Now();
        await SqlAsync("drop table n", "create table n (i int primary key)");
        await WriteAsync(7);

        var restored = await CtlAsync($"backup restore shop --before {before} --only db <<< y");
        Assert.Contains("exactly the commits", restored);
        await AssertRowsAsync(100);

        // These rows are only in a partial segment, and in no upload.
        await UntilStreamingAsync(otherThan: first);
        await WriteAsync(60);
        await UntilReceivedAsync();
        await LoseAsync(Server);
        Assert.Contains("the last commit that has arrived is of", await CtlAsync("backup restore --lost-node h1"));
        await AssertRowsAsync(160);
    }
}
