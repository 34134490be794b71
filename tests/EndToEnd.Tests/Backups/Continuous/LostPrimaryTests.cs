using System.Globalization;
using SwarmOrleans.Lab.Hosts;
using SwarmOrleans.Tests.EndToEnd.Harness;

namespace SwarmOrleans.Tests.EndToEnd;

/// <summary>Under pgbench, the server's machine loses its power and its disk. LOSSES sets how often.</summary>
[Trait(Tier.Trait, Tier.Extended)]
[Collection(typeof(Exclusive))]
public sealed class LostPrimaryTests : ContinuousLabTest
{
    private const string Balances = """
        select (select sum(abalance) from pgbench_accounts) = (select sum(delta) from pgbench_history)
          and (select sum(bbalance) from pgbench_branches) = (select sum(delta) from pgbench_history)
        """;

    [Fact]
    public Task Postgres15_LosesLessThanASecond() => RunLossesAsync(15);

    [Fact]
    public Task Postgres18_LosesLessThanASecond() => RunLossesAsync(18);

    private static double NumberOf(string text) => double.Parse(text, CultureInfo.InvariantCulture);

    // Each thousand rows has its own timeout, so a stall fails and a busy machine does not.
    private static async Task UntilWrittenAsync(string file, int rows)
    {
        for (var goal = rows % 1000; goal <= rows; goal += 1000)
        {
            await Wait.UntilAsync(
                $"{goal} rows are written", () => File.Exists(file) && File.ReadLines(file).Count() > goal);
        }
    }

    private async Task RunLossesAsync(int major)
    {
        await OpenAsync(new LabOptions { Managers = 3, DiskMegabytes = 4096 }, major);
        await Client.ShellAsync($"{Login} pgbench --initialize --quiet --scale 2");
        var random = new Random(major);
        string? chain = null;
        for (var round = 1; round <= NumberOf(Environment.GetEnvironmentVariable("LOSSES") ?? "10"); round++)
        {
            await UntilStreamingAsync(otherThan: chain);
            chain = await ChainAsync();
            var lost = Server;
            var role = await Swarm.LeaderAsync() == lost ? "the leader" : "a follower";
            var acknowledged = await LoseUnderLoadAsync(round, rows: random.Next(2000, 6000));

            await CtlAsync($"backup restore --lost-node {lost}");
            await FindServerAsync();
            var last = (int)NumberOf(await SqlAsync("select max(i) from n"));
            var missing = acknowledged.FindAll(commit => commit.Row > last);
            var seconds = missing.Count == 0 ? 0 : acknowledged[^1].Time - missing[0].Time;
            Report($"LOSS {round}, {role}: {missing.Count} of {acknowledged.Count} commits, within {seconds:F3} s");
            Assert.InRange(seconds, 0, 1);
            await AssertRowsAsync(last);
            Assert.Equal("t", await SqlAsync(Balances));
            await ReplaceAsync(lost);
        }
    }

    private async Task<List<(double Row, double Time)>> LoseUnderLoadAsync(int round, int rows)
    {
        var first = await SqlAsync("select coalesce(max(i), 0) + 1 from n");
        var count = $"""
            seq {first} 9999999 | sed 's/.*/insert into n values (&) returning i;/' |
              {Login} timeout 900 psql -qAtX -v ON_ERROR_STOP=1 2> /dev/null |
              while read -r row; do echo "$row $EPOCHREALTIME"; done > acknowledged{round}
            """;
        var load = await Client.StartAsync($"pgbench{round}", "env", [.. Login.Split(' '), "pgbench", "-nc4", "-T900"]);
        var counter = await Client.StartAsync($"counter{round}", "bash", "-c", count);
        var file = Client.PathOf($"acknowledged{round}");
        await UntilWrittenAsync(file, rows);
        await LoseAsync(Server);
        await load.KillAsync();
        await counter.KillAsync();
        return [.. File.ReadLines(file).Select(line => line.Split(' ')).Select(f => (NumberOf(f[0]), NumberOf(f[1])))];
    }

    private async Task ReplaceAsync(Host host)
    {
        await CtlAsync($"node demote {host}");
        await Wait.UntilAsync("it is no manager", async () => (await Swarm.NodeAsync(host)).ManagerStatus is null);
        await CtlAsync($"node rm --force {host}");
        await host.Disk.EraseAsync();
        await host.BootAsync();
        await host.Engine.StartAsync();
        await host.Engine.ImportAsync(Lab.Options.Images[0]);
        await Swarm.JoinAsync(host, asManager: true);
    }
}
