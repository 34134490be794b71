using SwarmOrleans.Lab.Hosts;
using SwarmOrleans.Tests.EndToEnd.Harness;

namespace SwarmOrleans.Tests.EndToEnd;

/// <summary>A node whose state directory has a past.</summary>
public sealed class InstalledNodeTests : LabTest
{
    private Host Worker => Hosts[1];

    [Fact]
    [Trait(Tier.Trait, Tier.Extended)]
    public async Task RepeatedJoin_SaysThatTheNodeIsAMember_OrWasRemoved()
    {
        await StartAsync(new LabOptions { Hosts = 2 });
        await Worker.WriteAsync("systemctl", $"#!/bin/sh\n{Worker.Swarmd.Program} > log 2>&1 &\n", executable: true);

        Assert.Contains("is already a worker of that cluster", await FailToJoinAsync());

        await Worker.Swarmd.Process.StopAsync();
        await Swarm.CtlAsync("node", "remove", "--force", Worker.Name);

        Assert.Contains("was removed from swarm", await FailToJoinAsync());
    }

    [Fact]
    [Trait(Tier.Trait, Tier.Extended)]
    public async Task MountOverTheStateDirectory_EndsTheNode_AndKeepsTheMountedState()
    {
        await StartAsync(new LabOptions { Hosts = 1 });
        var host = Hosts[0];

        // The new swarm may still save its term and commit index once. A real swarm is ahead in both.
        await host.Swarmd.RestartAsync();
        await Swarm.UntilReadyAsync(host);
        await Swarm.CtlAsync("network", "create", "--name", "precious");
        await host.Swarmd.Process.StopAsync();
        await host.RunAsync("mv", "/var/lib/swarmd", "/var/lib/disk");
        await host.Swarmd.StartAsync();
        await Wait.UntilAsync("a new swarm answers", async () => (await Swarm.TryCtlAsync("node", "ls")).IsSuccess);

        await host.RunAsync("mount", "--bind", "/var/lib/disk", "/var/lib/swarmd");

        await Wait.UntilAsync("swarmd has ended", () => !host.Swarmd.Process.IsRunning);
        await host.Swarmd.StartAsync();
        await Wait.UntilAsync(
            "the first swarm is back",
            async () => (await Swarm.TryCtlAsync("network", "ls")).StandardOutput.Contains("precious"));
    }

    private async Task<string> FailToJoinAsync()
    {
        const string Join = """PATH=$PWD:$PATH "$0" join --token "$1" "$2" """;
        var token = (await Swarm.TokensAsync()).Worker;
        var result = await Worker.TryAsync("sh", "-c", Join, Worker.Swarmd.Program, token, Hosts[0].Swarmd.Address);
        Assert.False(result.IsSuccess, result.StandardOutput);
        return result.StandardError;
    }
}
