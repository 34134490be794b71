using SwarmOrleans.Tests.EndToEnd.Harness;

namespace SwarmOrleans.Tests.EndToEnd;

/// <summary>The manual's walkthrough on containers: scaling, a rolling update, and a drain.</summary>
public sealed class RollingUpdateTests(SharedLab shared) : SharedLabTest(shared)
{
    // Like Redis, it writes to its VOLUME. That must neither refuse the update nor hold a task on the drained node.
    private const string Image = """
        FROM tiny
        VOLUME /data
        CMD hostname > /data/dump.rdb && exec serve
        """;

    [Fact]
    public async Task Service_IsSpread_UpdatedInBatches_AndLeavesADrainedNode()
    {
        await StartAsync();
        foreach (var host in Hosts)
        {
            await host.WriteAsync("redis/Dockerfile", Image);
            await host.ShellAsync("docker build -q -t redis:3.0.5 -t redis:3.0.6 redis");
        }

        await CtlAsync("service create --name redis --image redis:3.0.5");
        await CtlAsync("service update redis --replicas 6");
        var tasks = await Swarm.UntilRunningAsync("redis", 6);
        Assert.Equal([2, 2, 2], tasks.CountBy(task => task.NodeId).Select(node => node.Value));

        await CtlAsync(
            "service update redis --image redis:3.0.6 --update-parallelism 3 --update-delay 3s --update-monitor 1s " +
            "--detach=false");
        var updated = (await Swarm.RunningAsync("redis")).OrderBy(task => task.Meta.CreatedAt).ToList();
        var firstRunning = updated.Take(3).Min(task => task.Status.AppliedAt);
        var delay = updated[3].Meta.CreatedAt - firstRunning;
        Assert.True(delay.ToTimeSpan() >= TimeSpan.FromSeconds(3), $"the second batch began after {delay}");

        await CtlAsync("node drain h2");
        await Wait.UntilAsync("h2 is empty", async () => (await Hosts[2].Engine.ContainersAsync()).Length == 0);
        await Swarm.UntilRunningAsync("redis", 6);
        var images = await Task.WhenAll(Hosts.Select(host => host.Engine.DockerAsync("ps", "--format", "{{.Image}}")));
        Assert.Equal(Enumerable.Repeat("redis:3.0.6", 6), string.Concat(images).Lines());
        await CtlAsync("node activate h2");
    }
}
