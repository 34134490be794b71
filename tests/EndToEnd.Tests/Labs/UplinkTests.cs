using SwarmOrleans.Lab.Hosts;
using SwarmOrleans.Lab.Traffic;
using SwarmOrleans.Tests.EndToEnd.Harness;

namespace SwarmOrleans.Tests.EndToEnd;

/// <summary>The lab's topologies pass and drop what real ones do, also after a power cut.</summary>
public sealed class UplinkTests : LabTest
{
    [Fact]
    [Trait(Tier.Trait, Tier.Extended)]
    public async Task TwoInterfaces_DropTheOtherNetworksSources_AndAreCapturedApart()
    {
        await StartAsync(With(Uplink.TwoInterfaces, Uplink.TwoInterfaces), "tcpdump");
        var outside = await PacketCapture.StartAsync(Lab);
        var inside = await PacketCapture.StartAsync(Lab, secondNetwork: true);
        await RebootAndServeAsync();

        Assert.Equal("203.0.113.11", await SeenAsync(Hosts[1], "203.0.113.10"));
        Assert.Equal("10.0.0.11", await SeenAsync(Hosts[1], "10.0.0.10"));
        Assert.Empty(await SeenAsync(Hosts[1], "203.0.113.10", "--interface", "10.0.0.11"));
        Assert.Empty(await SeenAsync(Hosts[1], "10.0.0.10", "--interface", "203.0.113.11"));

        await outside.StopAsync();
        await inside.StopAsync();
        Assert.True(outside.Contains("Host: 203.0.113.10"));
        Assert.False(outside.Contains("Host: 10.0.0.10"));
        Assert.NotEmpty(await inside.PacketsAsync("tcp port 80"));
    }

    [Fact]
    [Trait(Tier.Trait, Tier.Extended)]
    public async Task OneToOneNat_TranslatesBothWays()
    {
        await StartAsync(With(Uplink.Nat, Uplink.SharedNat, Uplink.SharedNat, Uplink.Flat));
        await RebootAndServeAsync();

        Assert.Equal("203.0.113.11", await SeenAsync(Hosts[1], "203.0.113.10"));
        Assert.Equal("203.0.113.11", await SeenAsync(Hosts[1], "203.0.113.12"));
        Assert.Equal("203.0.113.10", await SeenAsync(Hosts[0], "h3"));
        Assert.Equal("172.31.0.11", await SeenAsync(Hosts[1], "172.31.0.12"));
        Assert.Empty(await SeenAsync(Hosts[0], "172.31.0.12"));
    }

    [Fact]
    [Trait(Tier.Trait, Tier.Extended)]
    public async Task HomeRouters_LetNothingIn()
    {
        await StartAsync(With(Uplink.Flat, Uplink.Home, Uplink.Home, Uplink.OtherHome));
        await RebootAndServeAsync();

        Assert.Equal("203.0.113.251", await SeenAsync(Hosts[2], "h0"));
        Assert.Equal("203.0.113.252", await SeenAsync(Hosts[3], "h0"));
        Assert.Equal("192.168.1.11", await SeenAsync(Hosts[1], "192.168.1.12"));
        Assert.Empty(await SeenAsync(Hosts[0], "203.0.113.251"));
        Assert.Empty(await SeenAsync(Hosts[3], "192.168.1.12"));
    }

    [Fact]
    [Trait(Tier.Trait, Tier.Extended)]
    public async Task IPv6OnlyHost_HasNoIPv4()
    {
        await StartAsync(With(Uplink.DualStack, Uplink.IPv6Only));
        await RebootAndServeAsync();

        Assert.Equal("2001:db8::11", await SeenAsync(Hosts[1], "[2001:db8::10]"));
        Assert.Equal("2001:db8::11", await SeenAsync(Hosts[1], "h1"));
        Assert.Equal("2001:db8::254", await Client.GetAsync("http://h1/cgi-bin/peer"));
        Assert.Empty(await SeenAsync(Hosts[1], "203.0.113.10"));
    }

    [Fact]
    [Trait(Tier.Trait, Tier.Extended)]
    public async Task LateAddresses_AndSmallMtus()
    {
        var delay = TimeSpan.FromSeconds(4);
        await StartAsync(With(Uplink.Nat) with { AddressDelay = delay, Mtu = 1400, RouterMtu = 1300 });
        await Hosts[0].PowerOffAsync();
        await Hosts[0].PowerOnAsync();

        Assert.Empty(await Hosts[0].ShellAsync("ip -4 address show eth0"));
        await Hosts[0].UntilPrintsAsync("ip -4 address show eth0", @"mtu 1400.*\s+inet 172.31.10.10");
        await Hosts[0].UntilPrintsAsync(
            $"head -c 1350 /dev/zero > /dev/udp/{Client.Address}/9; ip route get {Client.Address}", "mtu 1300", 10);
    }

    private static LabOptions With(params Uplink[] uplinks) =>
        new() { Hosts = uplinks.Length, Uplinks = uplinks, Managers = 0, Engines = false };

    /// <summary>The source address that the server sees; empty without a path.</summary>
    private static async Task<string> SeenAsync(Host from, string to, params string[] flags) =>
        (await from.TryAsync("curl", ["-sg", "--connect-timeout", "1.5", .. flags, $"http://{to}/cgi-bin/peer"]))
        .StandardOutput;

    private async Task RebootAndServeAsync()
    {
        const string Peer = """
            #!/bin/sh
            printf 'Content-Type: text/plain\r\n\r\n%s' "$REMOTE_ADDR" | sed 's/::ffff://; s/[][]//g'
            """;
        await TestLab.PowerOffAsync(Hosts);
        foreach (var host in Hosts)
        {
            await host.PowerOnAsync();
            await host.WriteAsync("cgi-bin/peer", Peer, executable: true);
            await host.RunAsync("busybox", "httpd");
        }
    }
}
