using SwarmOrleans.Lab.Hosts;
using SwarmOrleans.Tests.EndToEnd.Harness;

namespace SwarmOrleans.Tests.EndToEnd;

/// <summary>Incomplete promotions, wrong addresses and overlapping subnets are listed as what they are.</summary>
[Trait(Tier.Trait, Tier.Extended)]
public sealed class AddressDiagnosisTests : LabTest
{
    [Fact]
    public async Task IncompletePromotion_IsListedByEveryManager_WithItsCause()
    {
        const string Rule = "INPUT -i eth0 -p tcp --dport 4242 -j DROP";
        Uplink[] uplinks = [Uplink.Flat, Uplink.Flat, Uplink.Flat, Uplink.Home];
        await StartAsync(new LabOptions { Hosts = 4, Managers = 2, Engines = false, Uplinks = uplinks });
        await Hosts[2].ShellAsync($"iptables -I {Rule}");

        await Swarm.CtlAsync("node", "promote", "h2");
        await Swarm.CtlAsync("node", "promote", "h3");

        var closed = $@"h2.* has not become a manager.* at {Hosts[2].Swarmd.Address}\s+Remedy: allow TCP port 4242";
        foreach (var manager in Hosts.Take(2))
        {
            await manager.UntilPrintsAsync("swarmctl status", closed);
            await manager.UntilPrintsAsync("swarmctl status", $"h3.* its requests come from {Hosts[3].Address}");
        }

        Assert.Matches(closed, await Hosts[1].ShellFailsAsync("swarmctl doctor", 1));
        Assert.Contains("a leader to add it", await Hosts[2].ShellFailsAsync("timeout 10 swarmctl status", 1));

        await Hosts[2].ShellAsync($"iptables -D {Rule}");
        await Swarm.CtlAsync("node", "demote", "h3");
        await Hosts[1].UntilPrintsAsync("swarmctl status", "(?s)Managers:  3.*No problems found");
    }

    [Fact]
    public async Task NewNetworks_AvoidTheNodesSubnets_AndAnOverlapAndALostAddressAreListed()
    {
        await StartAsync(new LabOptions { Hosts = 2, Managers = 0, Subnet = "10.239.0" });
        var manager = Hosts[0];
        await Hosts[1].ShellAsync("ip address add 10.1.0.5/16 dev eth0");
        await manager.ShellAsync("ip address add 10.239.0.99/24 dev eth0");
        manager.Swarmd.Flags.AddRange(["--advertise-remote-api", "10.239.0.99:4242"]);
        await Swarm.CreateAsync(managers: 1);

        await Swarm.CtlAsync("network", "create", "chosen");
        await Swarm.CtlAsync("network", "create", "--subnet", "10.1.7.0/24", "given");

        await manager.UntilPrintsAsync("swarmctl network inspect ingress", "10.240.0.0/16");
        await manager.UntilPrintsAsync("swarmctl network inspect chosen", "10.2.0.0/24");
        await manager.UntilPrintsAsync("swarmctl doctor || true; swarmctl status", "given .* 10.1.0.0/16 .* h1");

        await manager.ShellAsync("ip address del 10.239.0.99/24 dev eth0");

        await manager.UntilPrintsAsync("swarmctl doctor", "10.239.0.99 is on no interface of h0");
    }
}
