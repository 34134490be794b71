using SwarmOrleans.Lab;
using SwarmOrleans.Lab.Hosts;
using SwarmOrleans.Tests.EndToEnd.Harness;

namespace SwarmOrleans.Tests.EndToEnd;

/// <summary>The paths of unencrypted traffic.</summary>
[Trait("Tier", "Extended")]
public sealed class NodePathTests : TrafficLabTest
{
    [Fact]
    public async Task PrivateJoin_StaysPrivate_AlsoWhileThatNetworkFails()
    {
        var options = new LabOptions { Hosts = 2, Managers = 0 };
        await StartAsync(options with { Uplinks = [Uplink.TwoInterfaces, Uplink.TwoInterfaces] }, TrafficTools);
        await Hosts[0].Swarmd.StartAsync();
        await Swarm.UntilReadyAsync(Hosts[0]);
        var token = (await Swarm.TokensAsync()).Worker;
        await Hosts[1].Swarmd.StartAsync("--join-addr", $"{Hosts[0].PrivateAddress}:4242", "--join-token", token);

        var readable = await ReadableAsync(async () =>
        {
            await DeployAsync();
            await Hosts[1].Swarmd.RestartAsync();
            await UntilServesAsync();
            await Hosts[1].ShellAsync("iptables -I INPUT -i eth1 -j DROP");
            await Hosts[0].UntilPrintsAsync("swarmctl doctor || true", "answers only at its public address");
            await Client.ShellAsync($"! curl -fsm 3 {Port}/cgi-bin/who?secret-port");
            await Hosts[0].ShellAsync(TurnOn);
            await UntilServesAsync();
        });

        Assert.Empty(readable);
    }

    [Fact]
    public async Task WrongAddress_IsNotAClosedPort()
    {
        await StartAsync(new LabOptions { Hosts = 2 }, TrafficTools);
        await DeployAsync();

        Hosts[1].Swarmd.Flags.AddRange(["--data-path-addr", "10.232.0.77"]);
        await Hosts[1].Swarmd.RestartAsync();

        await Hosts[0].UntilPrintsAsync("swarmctl doctor || true", "configured address 10.232.0.77");
        Assert.DoesNotContain("allow UDP", await Hosts[0].ShellAsync("swarmctl doctor || true"));
    }
}
