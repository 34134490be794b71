using SwarmOrleans.Lab.Hosts;
using SwarmOrleans.Tests.EndToEnd.Harness;

namespace SwarmOrleans.Tests.EndToEnd.Addresses;

/// <summary>Nodes reach managers at other addresses than the advertised ones.</summary>
[Trait(Tier.Trait, Tier.Extended)]
public sealed class ManagerPathTests : AddressLabTest
{
    [Theory]
    [InlineData(Uplink.Nat, Uplink.Home)]
    [InlineData(Uplink.IPv6Only, Uplink.IPv6Only)]
    [InlineData(Uplink.SharedNat, Uplink.Home)]
    public async Task ThreeManagers_SurviveAPowerCut_AndTheLossOfTheFirst(Uplink managers, Uplink worker)
    {
        await StartHostsAsync(managers, managers, managers, worker);
        await CreateAsync();
        await JoinAsync(Hosts[1], Hosts[0].Swarmd.Address, asManager: true);
        await JoinAsync(Hosts[2], Hosts[1].Swarmd.Address);
        await Swarm.CtlAsync("node", "promote", Hosts[2].Name);
        await JoinAsync(Hosts[3], Hosts[0].Swarmd.Address);
        await RequireWorkingAsync();
        var command = await Swarm.CtlAsync("cluster", "join-command");
        Assert.Contains(Hosts[0].Swarmd.Address, command, StringComparison.Ordinal);

        await CutPowerAsync();
        await RequireWorkingAsync();
        await Hosts[0].PowerOffAsync();
        Swarm.Contact = Hosts[2];
        await RequireWorkingAsync();
    }

    [Fact]
    public async Task PrivateJoin_StaysPrivate_AlsoWhenThatInterfaceIsLate()
    {
        await StartHostsAsync(Uplink.TwoInterfaces, Uplink.TwoInterfaces, Uplink.TwoInterfaces);
        await CreateAsync();
        await JoinAsync(Hosts[1], "10.0.0.10:4242", asManager: true);
        await JoinAsync(Hosts[2], "10.0.0.11:4242");
        await RequireWorkingAsync();
        var command = await Swarm.CtlAsync("cluster", "join-command");
        Assert.Contains("10.0.0.10:4242 203.0.113.10:4242", command, StringComparison.Ordinal);

        await TestLab.PowerOffAsync(Hosts);
        foreach (var host in Hosts)
        {
            await host.BootAsync();
            await ShellAsync(host, "ip addr flush eth1");
            await host.StartAsync("dhcp", "sh", "-c", $"sleep 15; ip addr add {host.PrivateAddress}/24 dev eth1");
            await host.Swarmd.StartAsync();
        }

        await RequireWorkingAsync();
        Assert.Equal("10.0.0.11:4242", (await Swarm.NodeAsync(Hosts[1])).ManagerStatus.Addr);
        Assert.Equal("10.0.0.12", (await Swarm.NodeAsync(Hosts[2])).Status.Addr);
        foreach (var host in Hosts)
        {
            // While its manager starts, an agent may dial its own machine.
            var toOthers = $"dport = 4242 and not dst {host.Address}";
            var connections = await host.RunAsync("ss", "-Htn", "state", "established", toOthers);
            Assert.DoesNotContain("203.0.113.", connections, StringComparison.Ordinal);
        }
    }

    [Fact]
    public async Task EachAddressOfAJoin_IsMatchedToItsManager_AndPublished()
    {
        await StartHostsAsync(Uplink.SharedNat, Uplink.SharedNat, Uplink.Home);
        await CreateAsync();
        await JoinAsync(Hosts[1], $"{Hosts[0].PrivateAddress}:4242", asManager: true);

        var token = (await Swarm.TokensAsync()).Worker;
        await Hosts[2].RunAsync(
            "swarmd", "join", "--state-dir", "/var/lib/swarmd", "--token", token, "h0:4242", Hosts[1].Swarmd.Address);
        await Hosts[2].Swarmd.StartAsync();

        foreach (var manager in Hosts.Take(2))
        {
            await Wait.UntilAsync(
                $"{manager} publishes its public address",
                async () => (await Swarm.NodeAsync(manager)).ReachedAt.SequenceEqual([manager.Swarmd.Address]));
        }
    }

    [Fact]
    public async Task PrivateLinkThatFails_IsLeftForThePublicOne()
    {
        await StartHostsAsync(Uplink.TwoInterfaces, Uplink.TwoInterfaces);
        await CreateAsync();
        await JoinAsync(Hosts[1], "10.0.0.10:4242");
        await RequireWorkingAsync();

        await ShellAsync(Hosts[0], "iptables -I INPUT -i eth1 -j DROP");

        await UntilLoggedAsync(Hosts[1], $"with manager {Hosts[0].Swarmd.Address} established");
        await RequireWorkingAsync();
    }

    [Fact]
    public async Task DefaultListener_ServesBothFamilies_AndWorksWithIPv6Disabled()
    {
        await StartHostsAsync(Uplink.DualStack, Uplink.IPv6Only, Uplink.TwoInterfaces);
        await ShellAsync(Hosts[2], "echo 1 > /proc/sys/net/ipv6/conf/all/disable_ipv6");
        await CreateAsync();
        await JoinAsync(Hosts[1], $"[{Hosts[0].IPv6Address}]:4242");
        await JoinAsync(Hosts[2], Hosts[0].Swarmd.Address, asManager: true);
        await Hosts[1].Swarmd.RestartAsync();

        await RequireWorkingAsync();
        Assert.Equal(Hosts[1].IPv6Address, (await Swarm.NodeAsync(Hosts[1])).Status.Addr);
    }

    [Fact]
    public async Task ManagerBehindAHomeRouter_IsToldWhyItCannotJoin_AndWorksAsAWorker()
    {
        await StartHostsAsync(Uplink.Nat, Uplink.Home);
        await CreateAsync();

        var result = await Swarm.TryJoinCommandAsync(Hosts[1], Hosts[0].Swarmd.Address, asManager: true);

        Assert.Equal(1, result.ExitCode);
        Assert.Matches("cannot connect .* 192.168.1.11:4242.* --advertise-remote-api", result.StandardError);
        await Swarm.CtlAsync("node", "demote", Hosts[1].Name);
        await RequireWorkingAsync();
    }

    [Fact]
    public async Task ManagerWithThePrivateAddressOfAnother_IsToldToPassTheFlag_AndJoinsWithIt()
    {
        await StartHostsAsync(Uplink.Nat, Uplink.Nat);
        var first = Hosts[0];
        var second = Hosts[1];
        await ShellAsync(first, $"ip addr flush eth0; ip addr add {second.PrivateAddress}/32 dev eth0");
        await CreateAsync();
        await ShellAsync(first, $"ip addr add {first.PrivateAddress}/24 dev eth0");
        await ShellAsync(first, "ip route add default via 172.31.10.1");

        var result = await Swarm.TryJoinCommandAsync(second, first.Swarmd.Address, asManager: true);

        Assert.Matches("another manager has the address .* --advertise-remote-api", result.StandardError);
        second.Swarmd.Flags.AddRange(["--advertise-remote-api", second.Swarmd.Address]);
        await second.Swarmd.RestartAsync();
        await RequireWorkingAsync();
    }
}
