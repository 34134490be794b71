using SwarmOrleans.Lab.Hosts;
using SwarmOrleans.Tests.EndToEnd.Harness;

namespace SwarmOrleans.Tests.EndToEnd;

/// <summary>A swarm of the last release without the volume guard, with a database on each host, is upgraded.</summary>
[Trait(Tier.Trait, Tier.Extended)]
public sealed class GuardUpgradeTests : LabTest
{
    [Fact]
    public async Task Upgrade_RestartsNoTask_AndGivesVolumesTheirIdentity()
    {
        var old = Environment.GetEnvironmentVariable("OLD_SWARMD");
        Assert.SkipWhen(old is null, "needs OLD_SWARMD, the path of that release's swarmd");
        await StartAsync(new LabOptions { Managers = 2, Swarmd = old!, SwarmdFlags = ["--election-timeout", "5000"] });
        foreach (var host in Hosts)
        {
            await CreateAsync($"db-{host}", host);
        }

        // Against the manual's order, the worker goes first: its new agent meets managers that do not know its calls.
        await UpgradeAsync(Hosts[2]);
        await CreateAsync("early", Hosts[2]);
        var before = await ContainersAsync();
        await UpgradeAsync(Hosts[1]);
        await UpgradeAsync(Hosts[0]);

        foreach (var host in Hosts)
        {
            var file = host.PathOf($"/var/lib/docker/volumes/db-{host}/swarmorleans-identity");
            await Wait.UntilAsync($"the volume on {host} has an identity", () => File.Exists(file), seconds: 30);
        }

        Assert.Equal(before, await ContainersAsync());
        await Swarm.CtlAsync("service", "update", "db-h1", "--force", "--detach=false");
        Assert.DoesNotContain("SUSPECT", await Swarm.CtlAsync("volume", "ls", "--local"));
    }

    private async Task CreateAsync(string name, Host host) => await Swarm.CtlAsync(
        "service", "create", "--name", name, "--image", "tiny", "--volume-affinity", "require", "--detach=false",
        "--update-monitor", "1s", "--constraint", $"node.hostname=={host}",
        "--mount", $"type=volume,src={name},dst=/data");

    private async Task UpgradeAsync(Host host)
    {
        host.Swarmd.Program = BuiltPrograms.Swarmd;
        await host.Swarmd.RestartAsync();
        await Wait.UntilAsync(
            $"{host} is upgraded",
            async () => Contracts.NodeCapabilities.VolumeGuard.IsSupportedBy(await Swarm.NodeAsync(host)));
        await Swarm.UntilReadyAsync(Hosts);
    }

    private async Task<List<string>> ContainersAsync()
    {
        var all = await Task.WhenAll(Hosts.Select(host => host.Engine.ContainersAsync()));
        return [.. all.SelectMany(ids => ids).Order(StringComparer.Ordinal)];
    }
}
