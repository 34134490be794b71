using SwarmOrleans.Tests.EndToEnd.Harness;

namespace SwarmOrleans.Tests.EndToEnd;

public sealed class StartOrderTests(SharedLab shared) : SharedLabTest(shared)
{
    [Fact]
    public async Task Service_WaitsForItsDependencies_AndKeepsItsOldSpecWhileOneHasFailed()
    {
        await StartAsync();
        await CtlAsync(
            "service create --name db --constraint node.hostname==h0 " +
            "--health-cmd 'test -e /tmp/ready' --health-interval 1s --health-retries 300 tiny");
        await CtlAsync("service create --name migrate --depends-on db:healthy --restart-condition none tiny true");
        await CtlAsync(
            "service create --name site --depends-on migrate:completed --constraint node.hostname==h1 " +
            "--restart-delay 1s -p 8006:80 tiny");
        await Hosts[0].UntilPrintsAsync("docker ps", @"db\.1");
        await Client.UntilPrintsAsync("swarmctl service explain migrate", "waiting for db to be healthy");
        Assert.Empty(await Hosts[1].Engine.ContainersAsync("site"));
        await Hosts[0].InsideAsync("db", "touch /tmp/ready");
        await Client.UntilReachesAsync("h0:8006");

        await CtlAsync("service update migrate --args false");
        await CtlAsync("service update site --env VERSION=2");
        await Client.UntilPrintsAsync("swarmctl service explain site", "dependency migrate has failed");
        await Hosts[1].Engine.DockerAsync(["kill", .. await Hosts[1].Engine.ContainersAsync("site")]);
        await Client.UntilReachesAsync("h0:8006");
        Assert.DoesNotContain("VERSION", await Hosts[1].InsideAsync("site", "env"));

        await Swarm.DockerAsync("service", "update", "-d", "--no-resolve-image", "--args", "true", "migrate");
        await Wait.UntilAsync(
            "site is updated",
            async () => await Hosts[1].InsideAsync("site", "echo $VERSION") == "2\n");
        await Client.UntilReachesAsync("h0:8006");
    }
}
