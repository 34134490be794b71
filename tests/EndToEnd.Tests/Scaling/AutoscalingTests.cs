using SwarmOrleans.Tests.EndToEnd.Harness;

namespace SwarmOrleans.Tests.EndToEnd;

public sealed class AutoscalingTests(SharedLab shared) : SharedLabTest(shared)
{
    // It holds 20 MiB, and uses all the CPU time that it gets until the file /tmp/rest exists.
    private const string Work =
        "head -c 20m /dev/zero > /dev/shm/ballast; until [ -e /tmp/rest ]; do :; done; exec serve";

    [Fact]
    public async Task Replicas_FollowTheUsageThatStatsShows()
    {
        await StartAsync();
        await CtlAsync(
            "service create --name busy --image tiny --constraint node.hostname==h2 --stop-grace-period 1s " +
            "--limit-cpu 0.05 --limit-memory 64M --autoscale-max 2 --autoscale-cpu 0.01 --autoscale-window 10s " +
            $"--command sh --args -c --args '{Work}'");

        await Swarm.UntilRunningAsync("busy", 2);
        Assert.Contains("to 2 replicas: CPU usage is", await CtlAsync("service events busy"));
        await Client.UntilPrintsAsync("swarmctl stats --tasks busy", @"h2 +[1-6]\.\d% +2[0-4]\S* MiB / 64 MiB");

        foreach (var container in await Hosts[2].Engine.ContainersAsync("busy"))
        {
            await Hosts[2].Engine.DockerAsync("exec", container, "touch", "/tmp/rest");
        }

        await Swarm.UntilRunningAsync("busy", 1);
        Assert.Contains("from 2 to 1", await CtlAsync("service events busy"));
    }
}
