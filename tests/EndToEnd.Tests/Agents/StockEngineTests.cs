using SwarmOrleans.Tests.EndToEnd.Harness;

namespace SwarmOrleans.Tests.EndToEnd;

/// <summary>Stock Docker engines as workers: what their agents insist on, what they cannot be, and how they come back.</summary>
public sealed class StockEngineTests
{
    private const string Image = "busybox:1";

    [Fact]
    public async Task Engine_IsAWorkerOnly_RunsTasksWithFiles_AndIsWaitedForByARootRotation()
    {
        DockerDaemon.RequireDocker(needsNetworkNamespaces: true);
        await using var network = await NetworkSwitch.CreateAsync(hosts: 1);
        await using var engine = await DockerDaemon.StartAsync(network.NameOf(0));
        await engine.ImportAsync(Image);
        await using var swarm = new TestSwarm { Network = network.NameOf(0) };
        var address = await swarm.StartFirstAsync("m1", $"{NetworkSwitch.AddressOf(0)}:4242");
        var tokens = await swarm.TokensAsync();

        // It may not be a manager, by token or by promotion, and leaves nothing behind.
        var refused = await engine.TryAsync(DockerDaemon.Clients[^1], "swarm", "join", "--token", tokens.Manager, address);
        Assert.Contains("join it with the worker token", refused.StandardError, StringComparison.Ordinal);
        Assert.Single((await swarm.DoAsync("node", "ls", "--quiet")).Split('\n', StringSplitOptions.RemoveEmptyEntries));
        var id = await engine.JoinAsync(address, tokens.Worker);
        Assert.Contains("is a Docker engine", (await swarm.TryAsync("node", "promote", id)).StandardError, StringComparison.Ordinal);

        await swarm.TryWithInputAsync("hidden", "secret", "create", "key");
        await swarm.TryWithInputAsync("shown", "config", "create", "settings");
        await swarm.DoAsync("network", "create", "--name", "shop", "--subnet", "10.77.0.0/24");
        await swarm.DoAsync("service", "create", "--name", "web", "--image", Image, "--network", "shop", "--secret", "key", "--config", "settings:/settings");
        await swarm.UntilAsync("a task with files", async () => (await swarm.RunningAsync("web")).Count == 1);
        var container = (await engine.DoAsync("ps", "-q")).Trim();
        Assert.Equal("hiddenshown", await engine.DoAsync("exec", container, "/bin/busybox", "cat", "/run/secrets/key", "/settings"));

        await engine.StopAsync();
        await swarm.UntilAsync("its node is DOWN", async () => (await swarm.RunAsync("node", "ls")).Contains(" DOWN ", StringComparison.Ordinal));
        await swarm.DoAsync("cluster", "update", "default", "--rotate-ca");
        Assert.Contains($"({id}), which is DOWN", await swarm.DoAsync("cluster", "inspect", "default"), StringComparison.Ordinal);
        await engine.StartAgainAsync();

        // Its agent asks at once. Later tries are up to eight seconds apart: a node that needs them would be DOWN for longer than in a swarm of engines.
        await swarm.UntilAsync("its node is READY again", async () => !(await swarm.RunAsync("node", "ls")).Contains(" DOWN ", StringComparison.Ordinal), seconds: 20);
        await swarm.UntilAsync("one root", async () => !(await swarm.DoAsync("cluster", "inspect", "default")).Contains("rotation in progress", StringComparison.Ordinal));
        await swarm.UntilAsync("a task on the network again", async () => (await swarm.RunningAsync("web")).Count == 1);
        Assert.DoesNotContain("REJECTED", await swarm.DoAsync("service", "ps", "-a", "web"), StringComparison.Ordinal);
    }
}
