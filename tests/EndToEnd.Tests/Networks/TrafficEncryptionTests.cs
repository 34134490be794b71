using SwarmOrleans.Lab;
using SwarmOrleans.Lab.Engines;
using SwarmOrleans.Tests.EndToEnd.Harness;

namespace SwarmOrleans.Tests.EndToEnd;

/// <summary><c>--encrypt-traffic</c> on real engines.</summary>
public sealed class TrafficEncryptionTests : TrafficLabTest
{
    private const string HideWireGuard = "mount --bind /bin/false /usr/bin/wg";

    [Fact]
    public async Task Setting_HidesEveryPath_AndKeepsTheClientsAddress()
    {
        await StartAsync(new LabOptions { Hosts = 2 }, TrafficTools);
        await DeployAsync();

        await Hosts[0].ShellAsync(TurnOn);
        Assert.Empty(await ReadableAsync(UntilServesAsync));
        Assert.EndsWith(Client.Address, await Client.GetAsync($"{Port}/cgi-bin/who"));

        await Hosts[0].ShellAsync(TurnOff);
        Assert.Equal(["cookie", "port", "call"], await ReadableAsync(UntilServesAsync));
    }

    [Fact]
    [Trait("Tier", "Extended")]
    public async Task Switch_FailsNoRequest_AndNoConnectionWithTheOldMtu()
    {
        await StartAsync(new LabOptions { Hosts = 2 }, TrafficTools);
        await DeployAsync();
        await Hosts[1].InsideAsync("web", """
            cd /www/cgi-bin
            printf '#!/bin/sh\necho Content-Type: text/plain; echo; touch /began-$$\n' > held
            echo 'until [ -e /go ]; do sleep 1; done; cat ../large' >> held
            chmod +x held
            """);

        await UnderLoadAsync(async () =>
        {
            var held = Task.WhenAll(
                Client.ShellAsync($"curl -fsm 100 {Port}/cgi-bin/held | wc -c"),
                Client.ShellAsync($"curl -fsm 100 {Route}/cgi-bin/held | wc -c"),
                Hosts[0].InsideAsync("caller", "timeout 100 wget -qO- web/cgi-bin/held | wc -c"));
            await Wait.UntilAsync(
                "they are open", async () => await Hosts[1].InsideAsync("web", "ls /began-* | wc -l") == "3\n");
            await Hosts[0].ShellAsync(TurnOn);
            await Hosts[1].InsideAsync("web", "touch /go");
            Assert.All(await held, size => Assert.Equal("2000000\n", size));
            await Hosts[0].ShellAsync($"{TurnOff}; {TurnOn}; {TurnOff}");
        });
    }

    [Fact]
    [Trait("Tier", "Extended")]
    public async Task NothingIsReadable_AcrossRestartsAndALostTunnel()
    {
        await StartAsync(new LabOptions { Hosts = 2, Images = [LabImage.Tiny, LabImage.Postgres] }, TrafficTools);
        await DeployAsync("postgres");
        await CreateAsync("db", 1, "--image postgres");
        Assert.Equal(["cookie", "port", "call", "query"], await ReadableAsync(UseAsync));
        await Hosts[0].ShellAsync(TurnOn);

        var readable = await ReadableAsync(async () =>
        {
            foreach (var host in Hosts)
            {
                await host.PowerOffAsync();
                await Task.WhenAll(host.PowerOnAsync(), UseAsync());
                await Task.WhenAll(host.Swarmd.RestartAsync(), UseAsync());
                await Swarm.UntilReadyAsync(Hosts);
                await host.ShellAsync("ip -n $(ls /run/netns | grep ^swarm) link del vx1");
                await UseAsync();
            }
        });

        Assert.Empty(readable);

        async Task UseAsync()
        {
            const string Query = "timeout 5 psql -h db -Atc \"select 'secret-query'\"";
            await UntilServesAsync();
            await Wait.UntilAsync("db answers", async () => (await Hosts[0].InsideAsync("caller", Query)).Length > 0);
        }
    }

    [Fact]
    [Trait("Tier", "Extended")]
    public async Task BlockedPort_ChangesNothing_AndANodeThatIsDown_DoesNotKeepItOn()
    {
        const string Rule = "INPUT -p udp --dport 4790 -j DROP";
        await StartAsync(new LabOptions { Hosts = 2 }, TrafficTools);
        await DeployAsync();
        await Hosts[1].ShellAsync($"iptables -I {Rule}");

        Assert.Matches("stays unencrypted: .*h[01] .* h[01].* 4790", await Hosts[0].ShellFailsAsync(TurnOn));
        Assert.Matches("Encrypt traffic *: off", await Swarm.CtlAsync("cluster", "inspect", "default"));
        await UntilServesAsync();

        await Hosts[1].ShellAsync($"iptables -D {Rule}");
        await Hosts[0].ShellAsync(TurnOn);
        await Hosts[1].PowerOffAsync();
        Assert.Contains("h1 has not switched", await Hosts[0].ShellAsync(TurnOff));
        Assert.Contains("h1 is down", await Hosts[0].ShellFailsAsync(TurnOn));
        await Hosts[1].PowerOnAsync();
        await UntilServesAsync();
    }

    [Fact]
    [Trait("Tier", "Extended")]
    public async Task NodeThatLosesWireGuard_SendsNothing_AndIsAProblem()
    {
        await StartAsync(new LabOptions { Hosts = 2 }, TrafficTools);
        await DeployAsync();
        await Hosts[0].ShellAsync(TurnOn);

        var readable = await ReadableAsync(async () =>
        {
            await Hosts[0].ShellAsync(HideWireGuard);
            await Hosts[0].Swarmd.RestartAsync();
            await Hosts[0].UntilPrintsAsync("swarmctl status || true", "lacks WireGuard");
            await Client.ShellAsync($"! curl -fsm 3 {Port}/cgi-bin/who?secret-port");
        });

        Assert.Empty(readable);
        await Hosts[0].ShellAsync(TurnOff);
        await UntilServesAsync();
    }
}
