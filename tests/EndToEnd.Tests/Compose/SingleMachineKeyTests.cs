using SwarmOrleans.Tests.EndToEnd.Harness;

namespace SwarmOrleans.Tests.EndToEnd;

[Trait(Tier.Trait, Tier.Extended)]
public sealed class SingleMachineKeyTests : LabTest
{
    private const string Project = """
        services:
          web:
            image: tiny
            pull_policy: never
            runtime: runc
            tmpfs: "/scratch:uid=70,gid=71,nosuid,nodev,mode=700"
            networks: [default, proxy]
            deploy: {restart_policy: {condition: unless-stopped}}
        networks:
          default: {driver_opts: {com.docker.network.bridge.enable_icc: "true"}}
          proxy: {external: true}
        """;

    [Fact]
    public async Task Keys_WorkAsInCompose_AndTheAdviceForABridgeConnectsItsContainers()
    {
        const string Mount = "exec -T web busybox grep /scratch /proc/mounts";
        await StartAsync(new LabOptions { Hosts = 1 }, "docker-compose");
        await Hosts[0].WriteAsync("shop/compose.yaml", Project);
        await RunAsync("docker network create proxy; docker-compose -p peer up -d");

        var advice = (await RunAsync("! swarmctl compose up")).Split("of that name")[1].Split('"');
        await RunAsync($"{advice[1]}; sed -i 's/external: true/&, {advice[3]}/' compose.yaml; swarmctl compose up");
        await RunAsync(advice[5].Replace("CONTAINER", "peer-web-1", StringComparison.Ordinal));

        Assert.Contains(" 0% packet loss", await RunAsync("docker exec peer-web-1 busybox ping -c1 tasks.shop_web"));
        Assert.Equal(await RunAsync($"docker-compose -p peer {Mount}"), await RunAsync($"swarmctl compose {Mount}"));
    }

    private Task<string> RunAsync(string script) => Hosts[0].ShellAsync($"cd shop; exec 2>&1 < /dev/null; {script}");
}
