using SwarmOrleans.Tests.EndToEnd.Harness;

namespace SwarmOrleans.Tests.EndToEnd;

/// <summary>Settings that Docker Swarm lacks reach the container.</summary>
public sealed class HostSettingsTests(SharedLab shared) : SharedLabTest(shared)
{
    [Fact]
    public async Task Device_ReachesTheContainer_OnlyIfTheNodeAllowsIt()
    {
        await StartAsync();
        await CtlAsync("service create --name denied --device /dev/full tiny");
        await CtlAsync("service create --name device --device /dev/zero:/dev/probe:r --shm-size 128m tiny");

        var host = await Swarm.HostOfAsync((await Swarm.UntilRunningAsync("device")).Single());

        Assert.Equal("7\n", await host.InsideAsync("device", "head -c 7 /dev/probe | wc -c"));
        Assert.Contains("131072", await host.InsideAsync("device", "df -k /dev/shm"));
        await Client.UntilPrintsAsync("swarmctl service explain denied", "allow-device /dev/full");
        Assert.Empty(await Swarm.RunningAsync("denied"));
    }

    [Fact]
    public async Task FixedAddress_MovesWithItsTask()
    {
        await StartAsync();
        await CtlAsync("network create --name fixed --subnet 10.77.0.0/24");
        await CtlAsync(
            "service create --name dns --replicas 0 --constraint node.hostname==h1 " +
            "--network name=fixed,ip=10.77.0.2 tiny");
        await CtlAsync("service create --name asker --constraint node.hostname==h0 --network fixed tiny");
        await Swarm.UntilRunningAsync("asker");
        await CtlAsync("service update dns --replicas 1");
        await UntilAnswersFromAsync(1);

        await Swarm.DockerAsync(
            "service", "update", "-d", "--no-resolve-image",
            "--constraint-rm", "node.hostname==h1", "--constraint-add", "node.hostname==h2", "dns");

        await UntilAnswersFromAsync(2);

        Task UntilAnswersFromAsync(int host) => Wait.UntilAsync($"10.77.0.2 is on h{host}", async () =>
        {
            var name = (await Hosts[host].InsideAsync("dns", "hostname")).Trim();
            var answer = await Hosts[0].InsideAsync("asker", "timeout 2 wget -qO- 10.77.0.2/cgi-bin/who");
            return answer.StartsWith(name, StringComparison.Ordinal);
        });
    }

    [Fact]
    public async Task NetworksNoneAndHost_AreTheEngines()
    {
        await StartAsync();
        var host = Hosts[1];
        const string Create = "service create --constraint node.hostname==h1";
        await CtlAsync($"{Create} --name none --network none --security-opt no-new-privileges:true tiny");
        await CtlAsync($"{Create} --name host --network host --stop-grace-period 1s tiny httpd -f -p 8005 -h /www");

        await Swarm.UntilRunningAsync("none");

        Assert.Single((await host.InsideAsync("none", "ip -o -4 addr")).Lines());
        Assert.Contains("NoNewPrivs:\t1", await host.InsideAsync("none", "cat /proc/self/status"));
        await Client.UntilReachesAsync("h1:8005");
    }
}
