using System.Net;
using System.Net.Sockets;
using SwarmOrleans.Tests.EndToEnd.Harness;

namespace SwarmOrleans.Tests.EndToEnd;

/// <summary>A failed or interrupted init or join can be repeated.</summary>
public sealed class StartupTests
{
    public StartupTests() => Assert.SkipWhen(Tools.Find("docker") is null, "not installed: docker");

    [Fact]
    public async Task InitAndJoin_SucceedOnceThePortIsFree()
    {
        await using var first = await StandbyNode.StartAsync("first");
        await using var second = await StandbyNode.StartAsync("second");
        var (own, other) = (TestSwarm.FreeAddress(), TestSwarm.FreeAddress());
        string[] init = ["swarm", "init", "--listen-addr", own, "--advertise-addr", own];
        await FailOnTakenPortAsync(first, own, init);
        await first.DoAsync(init);

        string[] join = ["swarm", "join", "--listen-addr", other, "--advertise-addr", other, "--token", await first.DoAsync("swarm", "join-token", "-q", "manager"), own];
        await FailOnTakenPortAsync(second, other, join);
        await second.DoAsync(join);
        await first.UntilAsync("a second manager", "Reachable", "node", "ls");
    }

    [Fact]
    [Trait(Tier.Trait, Tier.Extended)]
    public async Task JoinInterruptedBeforeItsCertificate_DoesNotCreateASwarm()
    {
        await using var node = await StandbyNode.StartAsync("first");
        var (state, own) = (Directory.CreateDirectory(Path.Combine(node.Directory, "state")).FullName, TestSwarm.FreeAddress());
        await File.WriteAllTextAsync(Path.Combine(state, "standby.json"), $$"""{"Listen":"{{own}}","Advertise":"{{own}}"}""", TestContext.Current.CancellationToken);
        await node.RestartAsync();

        await node.UntilAsync("it answers", "_", "info");
        await node.DoAsync("swarm", "init", "--listen-addr", own, "--advertise-addr", own);
    }

    private static async Task FailOnTakenPortAsync(StandbyNode node, string address, string[] command)
    {
        using var listener = new TcpListener(IPEndPoint.Parse(address));
        listener.Start();
        Assert.Contains("in use", (await node.TryAsync(command)).StandardError, StringComparison.Ordinal);
    }
}
