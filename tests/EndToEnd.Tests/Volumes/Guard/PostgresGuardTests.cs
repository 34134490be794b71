using SwarmOrleans.Contracts;
using SwarmOrleans.Lab.Engines;
using SwarmOrleans.Lab.Hosts;
using SwarmOrleans.Tests.EndToEnd.Harness;

namespace SwarmOrleans.Tests.EndToEnd;

/// <summary>
/// PostgreSQL as process 1 with a client connected. SIGTERM then waits for that client, and a second server does not
/// notice the first one's lock file.
/// </summary>
[Trait(Tier.Trait, Tier.Extended)]
public sealed class PostgresGuardTests : LabTest
{
    private const int Partitions = 10;

    private static readonly LabImage Postgres = LabImage.Postgres with
    {
        Scripts = new Dictionary<string, string>
        {
            ["/bin/start-postgres"] = """
                [ -e "$PGDATA" ] || initdb --auth trust --no-sync
                exec postgres -k /tmp -c recovery_init_sync_method=syncfs
                """,
        },
    };

    private Host Node => Hosts[1];

    [Fact]
    public async Task Database_LosesNoCommit_InPartitionsARenameAndARejoin()
    {
        await StartAsync(new LabOptions { Hosts = 2, Images = [Postgres] });
        await DeployAsync("db");
        await using var client = new PostgresClient(Node, "shop_data");
        await client.UntilCommitsAsync();

        await PartitionAsync(client);
        await DeployAsync("pg");
        await AssertWholeAsync(client, "the rename");
        await RejoinAsync(client);

        // Recovery from the write-ahead log shows what a second writer would have damaged.
        var container = (await client.ContainersAsync()).Single();
        var pid = await Node.Engine.DockerAsync("inspect", "--format", "{{.State.Pid}}", container);
        await Node.RunAsync("kill", "-KILL", pid.Trim());
        await AssertWholeAsync(client, "a crash");
    }

    private async Task PartitionAsync(PostgresClient client)
    {
        var random = new Random(46);
        var before = await client.ContainersAsync();
        var timesDown = 0;
        for (var i = 1; i <= Partitions; i++)
        {
            var length = TimeSpan.FromSeconds(random.Next(5, 60));
            await Lab.Network.PartitionAsync(Node);
            await Task.Delay(length, TestContext.Current.CancellationToken);
            timesDown += (await Swarm.NodeAsync(Node)).Status.State == NodeStatus.Types.State.Down ? 1 : 0;
            await Lab.Network.HealAsync();
            await Swarm.UntilReadyAsync(Node);
            await Hosts[0].UntilPrintsAsync("swarmctl service explain shop_db", "up to date");
            await AssertWholeAsync(client, $"partition {i} of {length.TotalSeconds} s");
            Assert.Equal(before, await client.ContainersAsync());
        }

        Assert.InRange(timesDown, Partitions / 2, Partitions);
        TestContext.Current.TestOutputHelper!.WriteLine($"the node was DOWN in {timesDown} of {Partitions} partitions");
    }

    private async Task RejoinAsync(PostgresClient client)
    {
        var former = await Swarm.NodeAsync(Node);
        var leftover = (await client.ContainersAsync()).Single();
        await Node.Swarmd.DeleteStateAsync();
        await Swarm.UntilNodeAsync(Node, NodeStatus.Types.State.Down);
        await Swarm.JoinAsync(Node);
        var joined = await Swarm.NodeAsync(Node);
        await Hosts[0].UntilPrintsAsync($"swarmctl volume ls --local --node {joined.Id}", "shop_data");
        Assert.Contains("is left running", await Hosts[0].ShellFailsAsync("swarmctl doctor", status: 1));

        await Swarm.CtlAsync("volume", "claim", "shop_data", "--node", joined.Id);
        await Swarm.CtlAsync("node", "remove", former.Id);

        await AssertWholeAsync(client, "the rejoin");
        Assert.DoesNotContain(leftover, await client.ContainersAsync());
        Assert.Equal(
            "exited", (await Node.Engine.DockerAsync("inspect", "--format", "{{.State.Status}}", leftover)).Trim());
    }

    private async Task DeployAsync(string service)
    {
        await Hosts[0].WriteAsync("shop/compose.yaml", $$"""
            services:
              {{service}}:
                image: postgres
                restart: always
                stop_signal: SIGTERM
                volumes: ["data:/var/lib/postgresql/data"]
                deploy: {placement: {constraints: [node.hostname=={{Node.Name}}]} }
            volumes:
              data:
            """);
        await Hosts[0].ShellAsync("cd shop; swarmctl compose up --remove-orphans");
    }

    private static async Task AssertWholeAsync(PostgresClient client, string incident)
    {
        await client.UntilCommitsAsync();
        var lost = await client.FindLostAsync();
        TestContext.Current.TestOutputHelper!.WriteLine(
            $"after {incident}: {lost.Count} of {client.Commits} commits are lost");
        Assert.Empty(lost);
        Assert.Equal(1, client.MostWriters);
    }
}
