using System.Text.Json.Nodes;
using SwarmOrleans.Tests.EndToEnd.Harness;

namespace SwarmOrleans.Tests.EndToEnd;

[Trait(Tier.Trait, Tier.Extended)]
public sealed class SwarmParityTests : BackupLabTest
{
    private const string Api = "curl -fsS --unix-socket /run/swarm-docker.sock -H Content-Type:application/json";

    private const string Project = """
        services:
          web: {image: tiny, pull_policy: never, restart: always,
            mem_limit: 64m, memswap_limit: 96m, volumes: [data:/d]}
        volumes: {data: {}}
        """;

    private const string Spec = """
        {"Name":"api","TaskTemplate":{"ContainerSpec":{"Image":"tiny"},
         "Resources":{"Limits":{"MemoryBytes":67108864},"SwapBytes":33554432}}}
        """;

    [Fact]
    public async Task SwapReachesContainers_AndNetworksComeFromThePool_AlsoAfterARecovery()
    {
        string[] flags = ["--default-addr-pool=10.77.0.0/16"];
        await StartAsync(new LabOptions { Hosts = 1, SwarmdFlags = flags }, "curl", "script", "restic");
        await Hosts[0].WriteAsync("shop/compose.yaml", Project);
        await RunAsync($"{Api} -d '{Spec}' d/v1.52/services/create");
        await RunAsync("swarmctl service create --name flag --limit-memory 64m --memory-swap 32m tiny");
        await RunAsync("swarmctl compose up");
        await Swarm.UntilRunningAsync("api");
        await Swarm.UntilRunningAsync("flag");

        var limits = await RunAsync("docker inspect -f '{{.HostConfig.MemorySwap}}' $(docker ps -q)");
        Assert.Equal(Enumerable.Repeat($"{96 << 20}", 3), limits.Trim().Split('\n'));
        Assert.Contains("Nothing has changed", await RunAsync("swarmctl compose up"));
        Assert.Contains("shop_data", await RunAsync("script -qec 'swarmctl volume ls' /dev/null"));
        Assert.DoesNotContain("shop_data", await RunAsync("swarmctl volume ls"));
        Assert.Contains("shop_web.1", await RunAsync("swarmctl volume inspect shop_data"));

        var network = JsonNode.Parse(await RunAsync($"{Api} d/networks/shop_default?verbose=true"))!;
        Assert.Equal($"{Hosts[0].Address}", $"{network["Peers"]![0]!["IP"]}");
        Assert.StartsWith("10.77.", $"{network["Services"]!["shop_web"]!["Tasks"]![0]!["EndpointIP"]}");
        var usage = Assert.Single(network["Status"]!["IPAM"]!["Subnets"]!.AsObject()).Value!;
        Assert.Equal(256, (int)usage["IPsInUse"]! + (int)usage["DynamicIPsAvailable"]!);

        Target = Directory.CreateDirectory(Path.Combine(Lab.Directory, "backups")).FullName;
        Assert.True((await TryEnableAsync()).IsSuccess);
        await Hosts[0].Swarmd.DeleteStateAsync();
        Hosts[0].Swarmd.Flags.Clear();
        await RecoverAsync(Hosts[0]);
        await RunAsync("swarmctl network create later");
        await Hosts[0].UntilPrintsAsync("swarmctl network inspect later", @"Subnet +: 10\.77\.");
    }

    private Task<string> RunAsync(string script) => Hosts[0].ShellAsync($"cd shop; exec 2>&1 < /dev/null; {script}");
}
